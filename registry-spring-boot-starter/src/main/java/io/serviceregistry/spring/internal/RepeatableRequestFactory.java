package io.serviceregistry.spring.internal;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ReflectionUtils;

/**
 * Creates blocking requests whose every attempt starts with the original headers, and passes all interceptors that follow the load
 * balancer's. Otherwise a second attempt could have a header twice, or lack its signature or compression.
 */
class RepeatableRequestFactory extends LoadBalancerRequestFactory {

    RepeatableRequestFactory(LoadBalancerClient client, List<LoadBalancerRequestTransformer> transformers) {
        super(client, transformers);
    }

    @Override
    public LoadBalancerRequest<ClientHttpResponse> createRequest(
            HttpRequest request, byte[] body, ClientHttpRequestExecution execution) {
        LoadBalancerRequest<ClientHttpResponse> attempt = super.createRequest(request, body, execution);
        Runnable restoreHeaders = saveHeaders(request);
        Runnable restoreInterceptors = saveInterceptors(execution);
        return new HttpRequestLoadBalancerRequest<>() {
            @Override
            public HttpRequest getHttpRequest() {
                return request;
            }

            @Override
            public ClientHttpResponse apply(ServiceInstance instance) throws Exception {
                try {
                    return attempt.apply(instance);
                } catch (IOException | RuntimeException failure) {
                    restoreHeaders.run();
                    restoreInterceptors.run();
                    throw failure;
                }
            }
        };
    }

    private static Runnable saveHeaders(HttpRequest request) {
        Map<String, List<String>> saved = copyHeaders(request);
        return () -> {
            if (!copyHeaders(request).equals(saved)) { // unchanged headers may be read-only
                request.getHeaders().clear();
                saved.forEach((name, values) -> request.getHeaders().put(name, new ArrayList<>(values)));
            }
        };
    }

    private static Map<String, List<String>> copyHeaders(HttpRequest request) {
        Map<String, List<String>> copy = new LinkedHashMap<>();
        request.getHeaders().forEach((name, values) -> copy.put(name, new ArrayList<>(values)));
        return copy;
    }

    /** Spring 6 consumes a private iterator of interceptors, and offers no way to rewind it. The chain of Spring 7 has no such state. */
    private static Runnable saveInterceptors(ClientHttpRequestExecution execution) {
        Field field = ReflectionUtils.findField(execution.getClass(), "iterator", Iterator.class);
        if (field == null
                || !field.trySetAccessible()
                || !(ReflectionUtils.getField(field, execution) instanceof Iterator<?> iterator)
                || !iterator.hasNext()) {
            return () -> {};
        }
        List<Object> remaining = new ArrayList<>();
        iterator.forEachRemaining(remaining::add);
        Runnable rewind = () -> ReflectionUtils.setField(field, execution, remaining.iterator());
        rewind.run();
        return rewind;
    }
}
