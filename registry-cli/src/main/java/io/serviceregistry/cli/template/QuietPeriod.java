package io.serviceregistry.cli.template;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Says when a value that keeps changing is to be acted on: the first at once, a later one when it has come to rest. For one thread. */
public final class QuietPeriod<T> {
    /** What never comes to rest is due after so many periods. */
    static final int MAX_PERIODS = 5;

    static final Duration RETRY = Duration.ofSeconds(5);

    private final long quietNanos;
    private @Nullable T latest;
    private boolean pending;
    private long dueNanos;
    private long overdueNanos;

    public QuietPeriod(Duration quiet) {
        this.quietNanos = quiet.toNanos();
    }

    /** Takes the value of this moment. True once for each change or run of changes. */
    public boolean isDue(T value, long nowNanos) {
        if (!value.equals(latest)) {
            dueNanos = latest == null ? nowNanos : nowNanos + quietNanos;
            if (!pending) {
                overdueNanos = nowNanos + MAX_PERIODS * quietNanos;
            }
            pending = true;
        }
        latest = value;
        boolean due = pending && (nowNanos - dueNanos >= 0 || nowNanos - overdueNanos >= 0);
        pending &= !due;
        return due;
    }

    /** Acting has failed: it is due again after a while, even without a change. */
    public void retry(long nowNanos) {
        pending = true;
        dueNanos = nowNanos + RETRY.toNanos();
        overdueNanos = dueNanos;
    }
}
