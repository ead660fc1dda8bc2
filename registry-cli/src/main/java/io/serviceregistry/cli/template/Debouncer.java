package io.serviceregistry.cli.template;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Debounces a changing value: the first value is due immediately, and later ones after a quiet period without changes. Not thread-safe. */
public final class Debouncer<T> {
    /** Maximum delay, in quiet periods, for a value that never stops changing. */
    static final int MAX_PERIODS = 5;

    static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private final long quietNanos;
    private @Nullable T latest;
    private boolean pending;
    private long dueNanos;
    private long deadlineNanos;

    public Debouncer(Duration quiet) {
        this.quietNanos = quiet.toNanos();
    }

    /**
     * Records the current value and returns true if it should be processed now. That happens once per change or burst of changes, and
     * after each retry delay without a change, so that the caller can repair its output.
     */
    public boolean isDue(T value, long nowNanos) {
        if (!value.equals(latest)) {
            dueNanos = latest == null ? nowNanos : nowNanos + quietNanos;
            if (!pending) {
                deadlineNanos = nowNanos + MAX_PERIODS * quietNanos;
            }
            pending = true;
        }
        latest = value;
        boolean due = nowNanos - dueNanos >= 0 || (pending && nowNanos - deadlineNanos >= 0);
        if (due) {
            pending = false;
            dueNanos = nowNanos + RETRY_DELAY.toNanos();
        }
        return due;
    }

    /** Makes the value due again after the retry delay, even without a change. Call if processing it failed. */
    public void retry(long nowNanos) {
        pending = true;
        dueNanos = nowNanos + RETRY_DELAY.toNanos();
        deadlineNanos = dueNanos;
    }
}
