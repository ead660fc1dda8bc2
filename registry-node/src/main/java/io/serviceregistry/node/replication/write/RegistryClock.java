package io.serviceregistry.node.replication.write;

/**
 * The leader's source of registry time, the replicated timestamp of each log entry. Confined to the proposer thread.
 *
 * <p>It follows the monotonic clock, but advances by at most two ticks per reading. The rest of a process pause is discarded for good,
 * because no renewal could be received during the pause. It also stays at most one second ahead of the last applied entry, so it stops
 * while nothing commits. It almost stops during an {@link ExpirySuspension}.
 */
final class RegistryClock {
    static final long MAX_AHEAD_MILLIS = 1_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * A suspended clock still advances by a millisecond per second. Self-preservation recognizes a replacement by its registration after the
     * last renewal of an expired lease, which it cannot do if both have the same timestamp.
     */
    private static final long SUSPENDED_SLOWDOWN = 1_000;

    private final long maxStepNanos;
    private final ExpirySuspension suspension;
    private long timeMillis;
    private long fractionNanos;
    private long readAtNanos;
    private long sleepNanos;

    RegistryClock(long tickNanos, ExpirySuspension suspension) {
        this.suspension = suspension;
        this.maxStepNanos = 2 * tickNanos;
    }

    /** Restarts the clock from the time of the last applied entry, at the start of a term. */
    void start(long appliedMillis, long nowNanos) {
        suspension.restore(Math.max(0, nowNanos - readAtNanos)); // before the first term, the difference is arbitrary
        timeMillis = appliedMillis;
        fractionNanos = 0;
        sleepNanos = 0;
        readAtNanos = nowNanos;
    }

    /** Lets the next reading count a planned sleep, which would otherwise be discarded as a pause. Call only while no lease exists. */
    void expectSleep(long nanos) {
        sleepNanos = nanos;
    }

    /** Returns the registry time in milliseconds. Must be called at least once per tick, except after {@link #expectSleep}. */
    long read(long appliedMillis, long nowNanos) {
        long stepNanos = Math.min(nowNanos - readAtNanos, maxStepNanos + sleepNanos);
        fractionNanos += Math.max(suspension.elapse(stepNanos), stepNanos / SUSPENDED_SLOWDOWN);
        sleepNanos = 0;
        readAtNanos = nowNanos;
        timeMillis += fractionNanos / NANOS_PER_MILLI;
        fractionNanos %= NANOS_PER_MILLI;
        timeMillis = Math.max(appliedMillis, Math.min(timeMillis, appliedMillis + MAX_AHEAD_MILLIS));
        return timeMillis;
    }
}
