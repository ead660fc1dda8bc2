package io.serviceregistry.client.internal.call;

import io.serviceregistry.client.internal.concurrent.ClientLog;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Warns if work that is retried indefinitely keeps failing, and reports its recovery. Not thread-safe. */
public final class RetryLog {

    /** Longer than an election or the restart of a node, which need no attention. */
    private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final ClientLog log;
    private final String action;
    private @Nullable Long sinceNanos;
    private long warnAtNanos;
    private boolean warned;

    /** Creates a log whose action completes the sentence "Unable to". */
    public RetryLog(ClientLog log, String action) {
        this.log = log;
        this.action = action;
    }

    public void onFailure(long nowNanos, @Nullable String cause) {
        if (sinceNanos == null) {
            sinceNanos = nowNanos;
            warnAtNanos = nowNanos + WARN_AFTER_NANOS;
            log.info("Unable to {}; retrying: {}", action, cause);
        } else if (nowNanos - warnAtNanos >= 0) {
            warned = true;
            warnAtNanos = nowNanos + REPEAT_NANOS;
            log.warn(
                    "Unable to {} for {} s; retrying: {}",
                    action,
                    TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos),
                    cause);
        }
    }

    public void onSuccess() {
        if (warned) {
            log.info("Able to {} again", action);
        }
        sinceNanos = null;
        warned = false;
    }
}
