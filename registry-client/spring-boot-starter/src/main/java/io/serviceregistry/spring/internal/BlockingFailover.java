package io.serviceregistry.spring.internal;

import java.io.IOException;
import java.util.HashMap;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.loadbalancer.blocking.client.BlockingLoadBalancerClient;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.http.client.ClientHttpResponse;

/** Adds failover to {@code RestClient} and {@code RestTemplate}, with or without Spring Retry, and chooses for all blocking clients. */
class BlockingFailover extends BlockingLoadBalancerClient {
    private final BalancedServices services;

    BlockingFailover(LoadBalancerClientFactory factory, BalancedServices services) {
        super(factory);
        this.services = services;
    }

    @Override
    public <T> @Nullable ServiceInstance choose(String service, Request<T> request) {
        CallAttempts call = Objects.requireNonNullElseGet(CallAttempts.ofThread(), CallAttempts::new);
        call.leaveChosen();
        try (var scope = call.bindToThread()) {
            call.setChosen(super.choose(service, request));
            return call.chosen();
        }
    }

    @Override
    public <T> T execute(String service, ServiceInstance first, LoadBalancerRequest<T> request) throws IOException {
        Optional<RequestData> http = CallResultReporter.findHttpRequest(request);
        if (http.isEmpty()) {
            return super.execute(service, first, request); // the application's own callback may have other effects
        }
        CallAttempts call = new CallAttempts();
        call.setChosen(first);
        BodyOutcome body = new BodyOutcome(services);
        if (http.get().getAttributes() instanceof HashMap<String, Object> attributes) { // others may be immutable
            attributes.put(BodyOutcome.ATTRIBUTE, body);
        }
        while (true) {
            try {
                return observe(super.execute(service, call.chosen(), request), body);
            } catch (IOException | RuntimeException failure) {
                if (!RepeatableRequestFactory.isRepeatableAfter(failure)
                        || !call.failOver(services, http.get().getHttpMethod().name(), failure)) {
                    throw failure;
                }
                try (var scope = call.bindToThread()) {
                    if (choose(service, (Request<?>) request) == null) {
                        throw failure;
                    }
                }
            }
        }
    }

    @SuppressWarnings("unchecked") // Spring's interceptors ask for the interface
    private static <T> T observe(T result, BodyOutcome body) {
        if (body.isPending() && result instanceof ClientHttpResponse response) {
            return (T) new ObservedResponse(response, body);
        }
        body.succeeded();
        return result;
    }
}
