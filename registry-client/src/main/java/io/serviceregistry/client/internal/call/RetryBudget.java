package io.serviceregistry.client.internal.call;

/**
 * A token bucket that limits the retry rate of one client, so that retries add little load to a struggling cluster. Tokens accrue over time
 * and with each call. Every retry of a call except the first costs one token.
 *
 * <p>An empty bucket delays a retry instead of rejecting it: a leader change fails all calls in flight at once, and they should still
 * succeed before their deadlines.
 *
 * <p>Thread-safe.
 */
public final class RetryBudget {

    private static final double CAPACITY = 100; // burst of retries allowed for a leader change
    private static final double PER_CALL = 0.2; // retries add at most 20% to a busy client's load
    private static final double PER_SECOND = 20; // lets an idle client retry too
    private static final double NANOS_PER_SECOND = 1e9;

    private double tokens = CAPACITY;
    private long filledAtNanos;

    public RetryBudget(long nowNanos) {
        this.filledAtNanos = nowNanos;
    }

    public synchronized void onCallStarted() {
        tokens = Math.min(CAPACITY, tokens + PER_CALL);
    }

    /** Reserves a token and returns the nanoseconds until it is available, or 0 if it is available now. */
    public synchronized long reserve(long nowNanos) {
        double elapsed = Math.max(0, nowNanos - filledAtNanos) / NANOS_PER_SECOND;
        filledAtNanos = nowNanos;
        tokens = Math.min(CAPACITY, tokens + elapsed * PER_SECOND) - 1;
        return tokens >= 0 ? 0 : (long) (-tokens / PER_SECOND * NANOS_PER_SECOND);
    }

    /** Refunds a token that was reserved for a retry that will not happen. */
    public synchronized void refund() {
        tokens = Math.min(CAPACITY, tokens + 1);
    }
}
