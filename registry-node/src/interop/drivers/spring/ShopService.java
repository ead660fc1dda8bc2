package interop;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.core.env.Environment;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A service that calls the next one by name, through Spring Cloud's load balancer. Failed calls are not retried. */
@EnableAutoConfiguration
@RestController
class ShopService {
    private final RestClient others;
    private final String address;

    ShopService(LoadBalancerClient balancer, Environment settings) {
        others = RestClient.builder()
                .requestFactory(new SimpleClientHttpRequestFactory())
                .requestInterceptor(new LoadBalancerInterceptor(balancer))
                .build();
        address = settings.resolvePlaceholders("${server.address}:${server.port}");
    }

    /** {@code /buy/orders/stock} calls {@code http://orders/buy/stock}. The response lists every instance in the chain. */
    @GetMapping("/buy/{next}/{*rest}")
    String pass(@PathVariable("next") String next, @PathVariable("rest") String rest) {
        String url = "http://" + next + "/buy" + rest;
        return address + ' ' + others.get().uri(url).retrieve().body(String.class);
    }

    @GetMapping("/buy")
    String end() {
        return address;
    }
}
