package interop;

import java.net.URI;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.server.mvc.filter.LoadBalancerFilterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.GatewayRouterFunctions;
import org.springframework.cloud.gateway.server.mvc.handler.HandlerFunctions;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.ServerResponse;

/** Forwards POST /CLIENT/SERVICE to the service through RestClient, OpenFeign or the servlet Gateway. */
@EnableAutoConfiguration
@EnableFeignClients(clients = Clients.AnyService.class)
@RestController
class Clients {
    private final ApplicationContext context;

    @FeignClient("any")
    interface AnyService {
        @PostMapping("/")
        String post(URI service, @RequestBody String body);
    }

    Clients(ApplicationContext context) {
        this.context = context;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Clients.class, arguments);
    }

    @Bean
    @LoadBalanced
    static RestClient.Builder balanced() {
        return RestClient.builder();
    }

    /** The builder for Gateway, which chooses the instance itself. */
    @Bean
    @Primary
    static RestClient.Builder direct() {
        return RestClient.builder();
    }

    @Bean
    static RouterFunction<ServerResponse> route() {
        return GatewayRouterFunctions.route("any")
                .POST("/gateway/{service}", HandlerFunctions.http())
                .filter((request, next) -> LoadBalancerFilterFunctions.lb(request.pathVariable("service")).filter(request, next))
                .build();
    }

    @PostMapping("/restclient/{service}")
    String restClient(@PathVariable("service") String service, @RequestBody String body) {
        RestClient client = context.getBean("balanced", RestClient.Builder.class).build();
        return client.post().uri("http://" + service).body(body).retrieve().body(String.class);
    }

    @PostMapping("/feign/{service}")
    String feign(@PathVariable("service") String service, @RequestBody String body) {
        return context.getBean(AnyService.class).post(URI.create("http://" + service), body);
    }
}
