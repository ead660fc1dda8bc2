package io.serviceregistry.spring.internal;

import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpRequestExecution;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Creates blocking requests whose every attempt starts with the original headers, and passes all interceptors that follow the load
 * balancer's. Otherwise a second attempt could have a header twice, or lack its signature or compression.
 */
class RepeatableRequestFactory extends LoadBalancerRequestFactory {
    /** Spring 7 composes the interceptors with this method, and its chain has no state. */
    private static final boolean STATELESS_CHAIN =
            ClassUtils.hasMethod(ClientHttpRequestInterceptor.class, "andThen", ClientHttpRequestInterceptor.class);

    RepeatableRequestFactory(LoadBalancerClient client, List<LoadBalancerRequestTransformer> transformers) {
        super(client, transformers);
    }

    @Override
    public LoadBalancerRequest<ClientHttpResponse> createRequest(
            HttpRequest request, byte[] body, ClientHttpRequestExecution execution) {
        LoadBalancerRequest<ClientHttpResponse> attempt = super.createRequest(request, body, execution);
        Runnable restoreHeaders = saveHeaders(request);
        Optional<Runnable> restoreInterceptors = saveInterceptors(execution);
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
                    restoreInterceptors.ifPresentOrElse(
                            Runnable::run, () -> failure.addSuppressed(new NotRepeatable()));
                    throw failure;
                }
            }
        };
    }

    /** Returns false if a second attempt after this failure would skip interceptors. */
    static boolean isRepeatableAfter(Throwable failure) {
        return Arrays.stream(failure.getSuppressed()).noneMatch(NotRepeatable.class::isInstance);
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

    /** Spring 6 consumes a private iterator of interceptors, and offers no way to rewind it. Returns empty if it cannot be found. */
    private static Optional<Runnable> saveInterceptors(ClientHttpRequestExecution execution) {
        if (STATELESS_CHAIN) {
            return Optional.of(() -> {});
        }
        Field field = ReflectionUtils.findField(execution.getClass(), "iterator", Iterator.class);
        if (field == null
                || !field.trySetAccessible()
                || !(ReflectionUtils.getField(field, execution) instanceof Iterator<?> iterator)) {
            return Optional.empty();
        }
        List<Object> remaining = new ArrayList<>();
        iterator.forEachRemaining(remaining::add);
        Runnable rewind = () -> ReflectionUtils.setField(field, execution, remaining.iterator());
        rewind.run();
        return Optional.of(rewind);
    }

    /** Marks a failure, and tells the reader of its stack trace why no other instance was tried. */
    private static final class NotRepeatable extends Exception {
        NotRepeatable() {
            super("no failover, because this request's interceptors cannot be run again", null, false, false);
        }
    }
}
