package io.serviceregistry.node.checks;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.Health;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * From what an owner finds to what the log says, for one check. Confined to the thread of the checks.
 *
 * <p>A finding that passes or warns is proof by itself. A critical one may be the owner's own fault, so a second node probes, and
 * <em>its</em> finding counts. That holds while the check is critical too: an owner with a broken network neither takes an instance
 * out nor keeps it out. Without a second opinion nothing changes.
 */
final class OwnedCheck {
    /** Why a check does not pass may change with each probe. The log and all watchers hear of it no more often. */
    static final Duration NEW_REASON_AFTER = Duration.ofMinutes(1);

    /** Port to the rest of the cluster. Its futures complete on the thread of the checks. */
    interface Surroundings {
        Optional<Finding> findLogged(ProbedCheck check);

        /** Is {@code urgent} when the instance still gets calls. */
        CompletableFuture<Finding> secondOpinion(ProbedCheck check, Finding own, boolean urgent);

        CompletableFuture<?> report(ProbedCheck check, Finding finding);

        /** Calls {@link OwnedCheck#settle} in a while: the next probe may be an hour away. */
        void tryAgain(OwnedCheck check);
    }

    private final ProbedCheck check;
    private final Surroundings cluster;
    private final Clock clock;

    /** The owner's newest; null before the first, and once the check is given up. */
    private @Nullable Finding own;

    private boolean givenUp;
    private boolean settling;
    /** The second node has reached what the owner cannot, whose row of failures then proves nothing. */
    private boolean overruled;
    /** Second opinions in a row against the log. */
    private int dissent;

    private long newReasonAtNanos;

    OwnedCheck(ProbedCheck check, Surroundings cluster, Clock clock) {
        this.check = check;
        this.cluster = cluster;
        this.clock = clock;
        this.newReasonAtNanos = clock.monotonicNanos();
    }

    /** Takes a finding that has met its threshold. */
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

    /** Brings the log in line with the newest finding, one step at a time. */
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
            return CompletableFuture.completedFuture(null); // overtaken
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
