package io.serviceregistry.checks;

import java.util.concurrent.CompletableFuture;

/** Probes the health of one service. */
@FunctionalInterface
public interface HealthProber {
    /**
     * Starts one probe. Called on the thread that all health checks share, so it must not block.
     *
     * @return a new future for this probe. The engine <b>cancels</b> it on timeout and when the check is closed, and the prober must then
     *     release the probe's resources. A failure counts as a critical result, except for {@code RejectedExecutionException}, which means
     *     that local resources prevented the attempt
     */
    CompletableFuture<ProbeResult> probe();

    /** Returns true if the check keeps its status while probes are skipped, even beyond {@link HealthCheckEngine#MAX_RESULT_AGE}. */
    default boolean keepsStatusIfSkipped() {
        return false;
    }
}
