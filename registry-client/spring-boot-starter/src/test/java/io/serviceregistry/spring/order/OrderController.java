package io.serviceregistry.spring.order;

import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** A REST controller that charges each order by calling the payment service. */
@RestController
class OrderController {

    private final RestClient blocking;
    private final WebClient reactive;

    OrderController(RestClient.Builder blocking, WebClient.Builder reactive) {
        this.blocking = blocking.baseUrl("http://payment").build();
        this.reactive = reactive.baseUrl("http://payment").build();
    }

    @GetMapping("/orders/{order}")
    @Nullable
    String order(@PathVariable("order") String order) {
        return blocking.get().uri("/charges/{order}", order).retrieve().body(String.class);
    }

    @GetMapping("/reactive-orders/{order}")
    Mono<String> reactiveOrder(@PathVariable("order") String order) {
        return reactive.get().uri("/charges/{order}", order).retrieve().bodyToMono(String.class);
    }
}
