package io.serviceregistry.checks;

import java.util.concurrent.CompletableFuture;

/** A way to ask a service how it is. */
@FunctionalInterface
public interface Prober {
    /**
     * Begins one probe. Called on the thread of all checks, so it never blocks.
     *
     * @return a future of this probe alone. The engine <b>cancels</b> it at the time-out and when the check is closed; the prober
     *     then lets go of what the probe holds. A failure is a critical finding, but for {@code RejectedExecutionException}: the
     *     prober had no room to try, which says nothing of the service.
     */
    CompletableFuture<Finding> probe();
}
