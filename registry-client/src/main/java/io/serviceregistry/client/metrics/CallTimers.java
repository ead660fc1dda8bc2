package io.serviceregistry.client.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.serviceregistry.client.CallObserver;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the latency of a client's calls in one meter registry. The meters of a method are registered when its first call ends, because
 * an application uses few methods. They cover all outcomes, so that a later failure shows as an increase from zero.
 *
 * <p>Thread-safe.
 */
final class CallTimers implements CallObserver {

    private final BoundMeters<RegistryClient> meters;
    private final Map<String, MethodTimers> methods = new ConcurrentHashMap<>();

    private record MethodTimers(Timer ok, Timer notApplied, Timer indeterminate) {}

    CallTimers(BoundMeters<RegistryClient> meters) {
        this.meters = meters;
    }

    private MethodTimers register(String method) {
        new ClientStatsMeters(meters).bindMethod(method);
        return new MethodTimers(timer(method, "ok"), timer(method, "not_applied"), timer(method, "indeterminate"));
    }

    @Override
    public void ended(String method, @Nullable RegistryException failure, Duration took) {
        MethodTimers timers = methods.computeIfAbsent(method, this::register);
        if (failure == null) {
            timers.ok.record(took);
            return;
        }
        switch (failure.outcome()) {
            case NOT_APPLIED -> timers.notApplied.record(took);
            case INDETERMINATE -> timers.indeterminate.record(took);
        }
    }

    private Timer timer(String method, String outcome) {
        return meters.timer(ClientMetric.CALLS, Tags.of("method", method, "outcome", outcome));
    }
}
