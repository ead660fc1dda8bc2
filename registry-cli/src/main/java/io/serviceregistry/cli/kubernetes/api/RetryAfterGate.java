package io.serviceregistry.cli.kubernetes.api;

import io.serviceregistry.cli.time.CliClock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Fails requests without sending them for as long as an overloaded API server has requested. Kubernetes lengthens the delay of a whole
 * priority level while it has to drop requests, so an early retry also slows down other controllers. Thread-safe and non-blocking.
 */
final class RetryAfterGate {
    /** Kubernetes requests at most 32 seconds. A wrong header of a proxy must not stop the bridge for long. */
    static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private final CliClock clock;
    private @Nullable KubeStatusException cause;
    private long opensAtNanos;

    RetryAfterGate(CliClock clock) {
        this.clock = clock;
    }

    /** Closes the gate for the given time, unless the error concerns only one object or the gate is closed for longer. */
    synchronized void onError(KubeStatusException error, long retryAfterSeconds) {
        if (retryAfterSeconds <= 0 || error.concernsOneObject()) {
            return;
        }
        long untilNanos =
                clock.monotonicNanos() + Math.min(TimeUnit.SECONDS.toNanos(retryAfterSeconds), MAX_DELAY.toNanos());
        if (cause == null || untilNanos - opensAtNanos > 0) {
            cause = error;
            opensAtNanos = untilNanos;
        }
    }

    /** Throws the error that has closed the gate, if it is still closed. */
    synchronized void requireOpen() throws KubeStatusException {
        if (cause != null && opensAtNanos - clock.monotonicNanos() > 0) {
            throw new KubeStatusException(cause);
        }
    }
}
