package io.serviceregistry.spring.internal;

import io.serviceregistry.client.balance.ConnectFailures;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.RequestData;
import org.springframework.cloud.client.loadbalancer.RequestDataContext;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.client.ClientHttpResponse;

/** Reports the result of each load-balanced call to outlier ejection. All of Spring Cloud's HTTP clients invoke these callbacks. */
final class CallResultReporter implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    /** A request attribute that is present if an adapter reports the results, because Spring sees only the first instance of the call. */
    static final String REPORTED_BY_ADAPTER = "io.serviceregistry.spring.reportedByAdapter";

    private final BalancedServices services;

    CallResultReporter(BalancedServices services) {
        this.services = services;
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> choice) {
        if (attributes(request).get(CallAttempts.ATTRIBUTE) instanceof CallAttempts call) {
            call.setChosen(choice.getServer());
        }
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> result) {
        Response<ServiceInstance> choice = result.getLoadBalancerResponse();
        if (choice == null
                || !choice.hasServer()
                || attributes(result.getLoadBalancerRequest()).get(REPORTED_BY_ADAPTER) != null) {
            return;
        }
        if (result.status() == CompletionContext.Status.SUCCESS) {
            // Spring passes the raw response if reading its status has failed, and still calls that a success.
            Object response = result.getClientResponse();
            boolean failed = response instanceof ClientHttpResponse
                    || (response instanceof ResponseData data && HttpFailures.isUnavailable(data.getHttpStatus()));
            boolean deferred = response instanceof ResponseData data
                    && attributes(result.getLoadBalancerRequest()).get(BodyOutcome.ATTRIBUTE)
                            instanceof BodyOutcome body
                    && body.defer(choice.getServer(), data);
            if (!deferred) {
                services.report(choice.getServer(), failed);
            }
        } else if (ConnectFailures.isTransportFailure(result.getThrowable())) {
            services.report(choice.getServer(), true);
        }
    }

    static Optional<RequestData> findHttpRequest(@Nullable Object request) {
        return request instanceof Request<?> balanced && balanced.getContext() instanceof RequestDataContext context
                ? Optional.ofNullable(context.getClientRequest())
                : Optional.empty();
    }

    static Map<String, Object> attributes(@Nullable Request<?> request) {
        return findHttpRequest(request).map(RequestData::getAttributes).orElse(Map.of());
    }
}
