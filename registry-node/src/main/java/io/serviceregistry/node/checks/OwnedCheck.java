package io.serviceregistry.node.checks;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Updates the replicated status of one health check from the probe results of the node that owns it. Confined to the health check thread.
 *
 * <p>A passing or warning result is accepted directly. A critical result may be caused by the owner itself, so a second node probes, and
 * <em>its</em> result counts. This also applies while the check is critical, so an owner with a broken network can neither mark an instance
 * unhealthy nor keep it so. If no second node responds, the status is unchanged.
 */
final class OwnedCheck {
    /**
     * Minimum interval between updates of a non-passing check's output alone. The output may change with every probe, and each update is
     * logged and sent to all watchers.
     */
    static final Duration NEW_REASON_AFTER = Duration.ofMinutes(1);

    /** Access to the replicated state and to other nodes. Its futures complete on the health check thread. */
    interface Surroundings {
        Optional<Finding> findLogged(ProbedCheck check);

        /**
         * Requests a probe from a second node. {@code urgent} is true if the check is not yet critical, so the instance still gets traffic.
         */
        CompletableFuture<Finding> secondOpinion(ProbedCheck check, Finding own, boolean urgent);

        CompletableFuture<?> report(ProbedCheck check, Finding finding);

        /** Calls {@link OwnedCheck#settle} again soon, because the next probe may be an hour away. */
        void tryAgain(OwnedCheck check);
    }

    private final ProbedCheck check;
    private final Surroundings cluster;
    private final Clock clock;

    /** This node's latest check result; null before the first result and after the check is stopped. */
    private @Nullable Finding own;

    private boolean givenUp;
    private boolean settling;
    /** True if a second node reached the service while this node could not, so that this node's consecutive failures prove nothing. */
    private boolean overruled;
    /** Number of consecutive results from a second node that contradict the replicated status. */
    private int dissent;

    private long newReasonAtNanos;

    OwnedCheck(ProbedCheck check, Surroundings cluster, Clock clock) {
        this.check = check;
        this.cluster = cluster;
        this.clock = clock;
        this.newReasonAtNanos = clock.monotonicNanos();
    }

    /** Handles a check result that has met its success or failure threshold. */
    void found(Finding finding) {
        if (givenUp) {
            return;
        }
        own = finding;
        if (!isCritical(finding)) {
            overruled = false;
            dissent = 0;
        }
        settle();
    }

    void giveUp() {
        givenUp = true;
        own = null;
    }

    /** Updates the replicated status to match the latest check result, with at most one update in progress. */
    void settle() {
        Finding finding = own;
        if (finding == null || settling) {
            return;
        }
        settling = true;
        CompletableFuture<Void> step = isCritical(finding)
                ? cluster.secondOpinion(check, finding, !isLoggedCritical()).thenCompose(this::weigh)
                : reportIfNews(finding);
        var unused = step.whenComplete((done, failure) -> {
            settling = false;
            if (failure != null || !finding.equals(own)) {
                cluster.tryAgain(this);
            }
        });
    }

    private CompletableFuture<Void> weigh(Finding second) {
        if (own == null || !isCritical(own)) {
            return CompletableFuture.completedFuture(null); // superseded by a newer result, or stopped
        }
        overruled |= !isCritical(second);
        int needed =
                isCritical(second) ? check.probe().failures() : check.probe().successes();
        if (overruled && isCritical(second) != isLoggedCritical() && ++dissent < needed) {
            return CompletableFuture.completedFuture(null);
        }
        return reportIfNews(second).thenRun(() -> dissent = 0);
    }

    private CompletableFuture<Void> reportIfNews(Finding finding) {
        Finding logged = cluster.findLogged(check).orElse(finding);
        boolean newReason = finding.health() != Health.PASSING
                && !finding.equals(logged)
                && clock.monotonicNanos() - newReasonAtNanos >= 0;
        if (finding.health() == logged.health() && !newReason) {
            return CompletableFuture.completedFuture(null);
        }
        return cluster.report(check, finding)
                .thenRun(() -> newReasonAtNanos = clock.monotonicNanos() + NEW_REASON_AFTER.toNanos());
    }

    private boolean isLoggedCritical() {
        return cluster.findLogged(check).filter(OwnedCheck::isCritical).isPresent();
    }

    private static boolean isCritical(Finding finding) {
        return finding.health() == Health.CRITICAL;
    }
}
