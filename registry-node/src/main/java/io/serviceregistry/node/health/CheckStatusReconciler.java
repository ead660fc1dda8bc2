package io.serviceregistry.node.health;

import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Updates the replicated status of one health check from the probe results of the node that owns it. Confined to the health check thread.
 *
 * <p>A passing or warning result is accepted directly. A critical result may be caused by the owner itself, so a second node probes, and
 * <em>its</em> result counts. This also applies while the check is critical, so an owner with a broken network can neither mark an instance
 * unhealthy nor keep it so. If no second node responds, the status is unchanged for {@link HealthCheckEngine#MAX_RESULT_AGE}, and the
 * owner's result counts after that.
 */
final class CheckStatusReconciler {
    /**
     * Minimum interval between updates of a non-passing check's output alone. The output may change with every probe, and each update is
     * logged and sent to all watchers.
     */
    static final Duration OUTPUT_UPDATE_INTERVAL = Duration.ofMinutes(1);

    /** Access to the replicated state and to other nodes. Its futures complete on the health check thread. */
    interface ClusterAccess {
        Optional<ProbeResult> findReplicated(HealthCheckDefinition check);

        /**
         * Requests a probe from a second node. {@code urgent} is true if the check is not yet critical, so the instance still gets traffic.
         */
        CompletableFuture<ProbeResult> confirm(HealthCheckDefinition check, ProbeResult own, boolean urgent);

        CompletableFuture<?> report(HealthCheckDefinition check, ProbeResult result);

        /** Calls {@link CheckStatusReconciler#reconcile} again soon, because the next probe may be an hour away. */
        void retryLater(CheckStatusReconciler check);
    }

    private final HealthCheckDefinition check;
    private final ClusterAccess cluster;
    private final Clock clock;

    /** This node's latest check result; null before the first result and after the check is stopped. */
    private @Nullable ProbeResult own;

    /** The latest confirmation request. A result that is not critical completes it, because it may be queued behind thousands of others. */
    private @Nullable CompletableFuture<ProbeResult> confirmation;

    private boolean stopped;
    private boolean reconciling;
    /** True if a second node reached the service while this node could not, so that this node's consecutive failures prove nothing. */
    private boolean overruled;
    /** Number of consecutive results from a second node that contradict the replicated status. */
    private int consecutive;

    private long nextOutputAtNanos;

    /** The time of the first of the consecutive confirmation requests that have had no result, or null if there is none. */
    private @Nullable Long unconfirmedSinceNanos;

    CheckStatusReconciler(HealthCheckDefinition check, ClusterAccess cluster, Clock clock) {
        this.check = check;
        this.cluster = cluster;
        this.clock = clock;
        this.nextOutputAtNanos = clock.monotonicNanos();
    }

    /** Handles a check result that has met its success or failure threshold. */
    void onResult(ProbeResult result) {
        if (stopped) {
            return;
        }
        own = result;
        if (!isCritical(result)) {
            overruled = false;
            unconfirmedSinceNanos = null;
            consecutive = 0;
            if (confirmation != null) {
                confirmation.complete(result);
            }
        }
        reconcile();
    }

    void stop() {
        stopped = true;
        own = null;
    }

    /** Updates the replicated status to match the latest check result, with at most one update in progress. */
    void reconcile() {
        ProbeResult result = own;
        if (result == null || reconciling) {
            return;
        }
        reconciling = true;
        CompletableFuture<Void> step =
                isCritical(result) ? confirm(result).thenCompose(this::onConfirmation) : reportIfChanged(result);
        var unused = step.whenComplete((done, failure) -> {
            reconciling = false;
            if (failure != null || !result.equals(own)) {
                cluster.retryLater(this);
            }
        });
    }

    private CompletableFuture<ProbeResult> confirm(ProbeResult result) {
        long sinceNanos = Objects.requireNonNullElseGet(unconfirmedSinceNanos, clock::monotonicNanos);
        unconfirmedSinceNanos = sinceNanos;
        confirmation = cluster.confirm(check, result, !isReplicatedCritical()).copy();
        return confirmation
                .thenApply(second -> {
                    unconfirmedSinceNanos = null;
                    return second;
                })
                .exceptionallyCompose(
                        failure -> clock.monotonicNanos() - sinceNanos >= HealthCheckEngine.MAX_RESULT_AGE.toNanos()
                                ? CompletableFuture.completedFuture(result)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> onConfirmation(ProbeResult second) {
        if (own == null || !isCritical(own)) {
            return CompletableFuture.completedFuture(null); // superseded by a newer result, or stopped
        }
        overruled |= !isCritical(second);
        int needed =
                isCritical(second) ? check.probe().failures() : check.probe().successes();
        if (overruled && isCritical(second) != isReplicatedCritical() && ++consecutive < needed) {
            return CompletableFuture.completedFuture(null);
        }
        return reportIfChanged(second).thenRun(() -> consecutive = 0);
    }

    private CompletableFuture<Void> reportIfChanged(ProbeResult result) {
        ProbeResult replicated = cluster.findReplicated(check).orElse(result);
        boolean newOutput = result.health() != ProbeStatus.PASSING
                && !result.equals(replicated)
                && clock.monotonicNanos() - nextOutputAtNanos >= 0;
        if (result.health() == replicated.health() && !newOutput) {
            return CompletableFuture.completedFuture(null);
        }
        return cluster.report(check, result)
                .thenRun(() -> nextOutputAtNanos = clock.monotonicNanos() + OUTPUT_UPDATE_INTERVAL.toNanos());
    }

    private boolean isReplicatedCritical() {
        return cluster.findReplicated(check)
                .filter(CheckStatusReconciler::isCritical)
                .isPresent();
    }

    private static boolean isCritical(ProbeResult result) {
        return result.health() == ProbeStatus.CRITICAL;
    }
}
