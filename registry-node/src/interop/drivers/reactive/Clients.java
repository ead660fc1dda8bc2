package interop;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.gateway.route.builder.RouteLocatorBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Forwards POST /CLIENT/SERVICE to the service through WebClient or the reactive Gateway. */
@EnableAutoConfiguration
@RestController
class Clients {
    private final ApplicationContext context;

    Clients(ApplicationContext context) {
        this.context = context;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Clients.class, arguments);
    }

    @Bean
    @LoadBalanced
    static WebClient.Builder balanced() {
        return WebClient.builder();
    }

    @Bean
    static RouteLocator routes(RouteLocatorBuilder builder) {
        RouteLocatorBuilder.Builder routes = builder.routes();
        for (String service : List.of("gateway-weighted", "gateway-refusing", "gateway-broken", "gateway-mixed")) {
            routes.route(route -> route.path("/gateway/" + service).uri("lb://" + service));
        }
        routes.route(route -> route.path("/gateway/gateway-https").uri("lb:https://gateway-weighted"));
        return routes.build();
    }

    @PostMapping("/webclient/{service}")
    Mono<String> webClient(@PathVariable("service") String service, @RequestBody String body) {
        WebClient client = context.getBean("balanced", WebClient.Builder.class).build();
        return client.post().uri("http://" + service).bodyValue(body).retrieve().bodyToMono(String.class);
    }
}
