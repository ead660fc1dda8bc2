package io.serviceregistry.spring.internal;

import java.util.List;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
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
        return ReactiveFailover.call(
                services,
                request.method().name(),
                call -> super.filter(
                        ClientRequest.from(request)
                                .attribute(CallAttempts.ATTRIBUTE, call)
                                .build(),
                        next));
    }
}
