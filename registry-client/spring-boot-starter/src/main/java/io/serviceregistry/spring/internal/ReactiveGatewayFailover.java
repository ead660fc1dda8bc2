package io.serviceregistry.spring.internal;

import java.net.URI;
import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.cloud.gateway.support.ServerWebExchangeUtils;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Adds failover to the {@code lb://} routes of the reactive Gateway. It reads a request's body only once connected, so none is buffered. */
final class ReactiveGatewayFailover implements GlobalFilter, Ordered {
    private final BalancedServices services;

    ReactiveGatewayFailover(BalancedServices services) {
        this.services = services;
    }

    /** Runs directly before the choice of an instance, so that the filters of the route are not repeated. */
    @Override
    public int getOrder() {
        return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER - 1;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        URI url = exchange.getAttribute(ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR);
        String prefix = exchange.getAttribute(ServerWebExchangeUtils.GATEWAY_SCHEME_PREFIX_ATTR);
        // Gateway accepts a WebSocket before it connects to the instance, and cannot accept it twice.
        boolean webSocket =
                "websocket".equalsIgnoreCase(exchange.getRequest().getHeaders().getUpgrade());
        if (url == null
                || !("lb".equals(url.getScheme()) || "lb".equals(prefix))
                || webSocket
                || ServerWebExchangeUtils.isAlreadyRouted(exchange)) {
            return chain.filter(exchange);
        }
        return ReactiveFailover.call(services, exchange.getRequest().getMethod().name(), call -> {
            ServerWebExchangeUtils.removeAlreadyRouted(exchange);
            exchange.getAttributes().put(ServerWebExchangeUtils.GATEWAY_REQUEST_URL_ATTR, url);
            exchange.getAttributes().put(CallAttempts.ATTRIBUTE, call);
            return chain.filter(exchange);
        });
    }
}
