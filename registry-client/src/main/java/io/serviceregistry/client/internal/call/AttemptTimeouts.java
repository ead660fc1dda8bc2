package io.serviceregistry.client.internal.call;

import io.serviceregistry.internal.ExponentialDelay;
import java.util.concurrent.TimeUnit;

/**
 * Decides how long a call waits for one node before it also tries another. The timeout doubles with each timeout of the call, and starts
 * higher while the cluster is known to be slow. A single hung node does not make the cluster slow, because the next node responds in time.
 *
 * <p>Thread-safe.
 */
final class AttemptTimeouts {
    /** Time for which one slow call affects later ones. Fast calls do not end it, because reads stay fast on slow disks. */
    static final long SLOW_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final int DOUBLINGS_WHILE_SLOW = 2;

    private final ConnectionGate gate;
    private volatile long slowUntilNanos;

    AttemptTimeouts(ConnectionGate gate, long nowNanos) {
        this.gate = gate;
        slowUntilNanos = nowNanos;
    }

    /** Records that a response took longer than the configured attempt timeout, or that no node responded to a call. */
    void onSlowCall(long nowNanos) {
        slowUntilNanos = nowNanos + SLOW_PERIOD_NANOS;
    }

    boolean isSlow(long nowNanos) {
        return nowNanos - slowUntilNanos < 0 || gate.areNodesSlow();
    }

    /** Returns the timeout of a call's next attempt. It grows to at most half of the call, which leaves time for another node. */
    long nanos(CallTimeLimits limits, int earlierTimeouts, long nowNanos) {
        long longest = Math.max(limits.attemptNanos(), (limits.deadlineAtNanos() - limits.startNanos()) / 2);
        int doublings = earlierTimeouts + (isSlow(nowNanos) ? DOUBLINGS_WHILE_SLOW : 0);
        return ExponentialDelay.nanos(limits.attemptNanos(), doublings, longest);
    }
}
