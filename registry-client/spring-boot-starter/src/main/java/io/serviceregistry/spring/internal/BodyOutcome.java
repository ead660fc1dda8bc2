package io.serviceregistry.spring.internal;

import io.serviceregistry.client.balance.ConnectFailures;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;

/**
 * Reports the outcome of one call from its body, at most once. Spring reports a call at its headers, but an instance may hang after them.
 * Thread-safe.
 */
final class BodyOutcome {
    /** The name of the request attribute with which an adapter offers to observe the body. */
    static final String ATTRIBUTE = BodyOutcome.class.getName();

    private final BalancedServices services;
    private final AtomicReference<@Nullable ServiceInstance> pending = new AtomicReference<>();
    private volatile boolean unbounded;

    BodyOutcome(BalancedServices services) {
        this.services = services;
    }

    /**
     * Takes over the report, and returns true, if the response is incomplete without a body. An event stream may be silent from its start,
     * and {@code HttpURLConnection} throws an exception for the empty body of an error.
     */
    boolean defer(ServiceInstance instance, ResponseData response) {
        HttpStatusCode status = response.getHttpStatus();
        HttpHeaders headers = response.getHeaders();
        String length = headers.getFirst(HttpHeaders.CONTENT_LENGTH);
        String type = String.valueOf(headers.getFirst(HttpHeaders.CONTENT_TYPE)).toLowerCase(Locale.ROOT);
        if (status == null || !status.is2xxSuccessful() || "0".equals(length) || type.startsWith("text/event-stream")) {
            return false;
        }
        unbounded = length == null;
        pending.set(instance);
        return true;
    }

    boolean isPending() {
        return pending.get() != null;
    }

    /** Counts the first bytes of a body without a length as a success, because it may be endless. */
    void received() {
        if (unbounded) {
            succeeded();
        }
    }

    void succeeded() {
        end(instance -> services.report(instance, false));
    }

    void cancelled() {
        end(services::reportCancelled);
    }

    void failed(Throwable failure) {
        end(instance -> {
            if (ConnectFailures.isTransportFailure(failure)) {
                services.report(instance, true);
            }
        });
    }

    private void end(Consumer<ServiceInstance> report) {
        ServiceInstance instance = pending.getAndSet(null);
        if (instance != null) {
            report.accept(instance);
        }
    }
}
