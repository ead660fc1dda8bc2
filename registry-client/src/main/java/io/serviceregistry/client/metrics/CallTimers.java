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
 * Records the latency of a client's calls in one meter registry. The timers are registered before the first call, so that the first failure
 * shows as an increase from zero.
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

    void preregister(String method) {
        var unused = of(method);
    }

    private MethodTimers of(String method) {
        return methods.computeIfAbsent(
                method,
                name -> new MethodTimers(timer(name, "ok"), timer(name, "not_applied"), timer(name, "indeterminate")));
    }

    @Override
    public void ended(String method, @Nullable RegistryException failure, Duration took) {
        MethodTimers timers = of(method);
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
