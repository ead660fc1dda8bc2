package io.serviceregistry.spring.internal;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.client.reactive.ClientHttpRequest;
import org.springframework.web.reactive.function.BodyInserter;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/** Adds failover to a load-balanced {@code WebClient}. */
class WebClientFailover extends ReactorLoadBalancerExchangeFilterFunction {
    private final BalancedServices services;

    WebClientFailover(
            LoadBalancerClientFactory factory,
            List<LoadBalancerClientRequestTransformer> transformers,
            BalancedServices services) {
        super(factory, transformers);
        this.services = services;
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        BodyInserter<?, ClientHttpRequest> body = failIfConsumed(request.body());
        return ReactiveFailover.call(
                services,
                request.method().name(),
                call -> super.filter(
                        ClientRequest.from(request)
                                .attribute(CallAttempts.ATTRIBUTE, call)
                                .body(body)
                                .build(),
                        next));
    }

    /**
     * Fails an attempt whose body has become empty. The JDK's connector resolves a {@code Mono} before it connects, and one that reads from a
     * stream has no value for a second attempt. A {@code Flux} is read only once there is a connection.
     */
    private static BodyInserter<?, ClientHttpRequest> failIfConsumed(BodyInserter<?, ? super ClientHttpRequest> body) {
        AtomicBoolean hadContent = new AtomicBoolean();
        return (message, context) -> {
            message.beforeCommit(() -> {
                long length = message.getHeaders().getContentLength();
                hadContent.compareAndSet(false, length > 0);
                return hadContent.get() && length == 0
                        ? Mono.error(new IllegalStateException(
                                "the request body was consumed by an attempt that could not connect"))
                        : Mono.empty();
            });
            return body.insert(message, context);
        };
    }
}
