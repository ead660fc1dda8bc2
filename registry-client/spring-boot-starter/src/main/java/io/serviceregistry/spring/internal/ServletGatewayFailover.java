package io.serviceregistry.spring.internal;

import io.serviceregistry.client.balance.ConnectFailures;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.gateway.server.mvc.common.MvcUtils;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.web.servlet.function.ServerResponse;

/**
 * Adds failover to the {@code lb://} routes of the servlet Gateway. That has no global filters, so this class notes the load balancer's
 * choice in a request attribute, and decorates the final exchange.
 */
final class ServletGatewayFailover implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    private final LoadBalancerClient balancer;
    private final BalancedServices services;

    private record FirstChoice(Request<?> request, ServiceInstance instance) {}

    ServletGatewayFailover(LoadBalancerClient balancer, BalancedServices services) {
        this.balancer = balancer;
        this.services = services;
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> choice) {
        Map<String, Object> attributes = CallResultReporter.attributes(request);
        if (attributes.get(MvcUtils.GATEWAY_REQUEST_URL_ATTR) != null) {
            attributes.put(CallResultReporter.REPORTED_BY_ADAPTER, new FirstChoice(request, choice.getServer()));
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> result) {}

    /** Decorates an exchange. Compares addresses, because a request keeps its attributes if it is forwarded to a route with a fixed URL. */
    ProxyExchange decorate(ProxyExchange proxy) {
        return request -> request.getServerRequest().attributes().get(CallResultReporter.REPORTED_BY_ADAPTER)
                                instanceof FirstChoice first
                        && BalancedService.address(first.instance())
                                .equals(request.getUri().getAuthority())
                ? exchange(proxy, request, first)
                : proxy.exchange(request);
    }

    private ServerResponse exchange(ProxyExchange proxy, ProxyExchange.Request original, FirstChoice first) {
        CallAttempts call = new CallAttempts();
        RewindableServletRequest body = new RewindableServletRequest(original.getServerRequest());
        ServiceInstance instance = first.instance();
        ProxyExchange.RequestBuilder request = proxy.request(body.asServerRequest())
                .method(original.getMethod())
                .headers(original.getHeaders())
                .uri(original.getUri());
        original.getResponseConsumers().forEach(request::responseConsumer);
        while (true) {
            try {
                ServerResponse response = proxy.exchange(request.build());
                services.report(instance, HttpFailures.isUnavailable(response.statusCode()));
                return response;
            } catch (RuntimeException failure) {
                if (!body.isBroken() && ConnectFailures.isTransportFailure(failure)) {
                    services.report(instance, true);
                }
                call.setChosen(instance);
                if (!call.failOver(services, original.getMethod().name(), failure) || !body.rewind()) {
                    throw failure;
                }
                try (var scope = call.bindToThread()) {
                    instance = balancer.choose(instance.getServiceId(), first.request());
                }
                if (instance == null) {
                    throw failure;
                }
                // An lb:// route names no scheme, so that of the first instance must not apply to this one.
                URI route = URI.create(original.getUri().toString().replaceFirst("^https:", "http:"));
                request.uri(balancer.reconstructURI(instance, route));
            }
        }
    }
}
