package io.serviceregistry.node.health;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Writes this node's health check results to the Raft log, and has other nodes confirm failures. Confined to the health check thread. */
final class CheckResultReporter implements CheckStatusReconciler.ClusterAccess {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
    /** Registry time after which a report is discarded, so that a paused node cannot overwrite the result of the check's next owner. */
    private static final Duration STALE_AFTER = WRITE_TIMEOUT.multipliedBy(2);

    private final ViewPublisher views;
    private final CommandSubmitter writes;
    private final HealthCheckerTracker peerCheckers;
    private final Executor thread;
    private final Set<CheckStatusReconciler> toRetry = new LinkedHashSet<>();

    CheckResultReporter(
            ViewPublisher views, CommandSubmitter writes, HealthCheckerTracker peerCheckers, Executor thread) {
        this.views = views;
        this.writes = writes;
        this.peerCheckers = peerCheckers;
        this.thread = thread;
    }

    void tick() {
        List<CheckStatusReconciler> due = List.copyOf(toRetry);
        toRetry.clear();
        due.forEach(CheckStatusReconciler::reconcile);
    }

    @Override
    public Optional<ProbeResult> findReplicated(HealthCheckDefinition check) {
        return check.findReplicated(views.current());
    }

    @Override
    public CompletableFuture<ProbeResult> confirm(HealthCheckDefinition check, ProbeResult own, boolean urgent) {
        return check.findLeaseId(views.current())
                .map(leaseId -> peerCheckers.confirm(check, check.fingerprint(leaseId), own, urgent))
                .orElseGet(CheckResultReporter::removed);
    }

    @Override
    public CompletableFuture<?> report(HealthCheckDefinition check, ProbeResult checkResult) {
        return check.findLeaseId(views.current())
                .map(leaseId -> submit(check.report(leaseId, checkResult)))
                .orElseGet(CheckResultReporter::removed);
    }

    @Override
    public void retryLater(CheckStatusReconciler check) {
        toRetry.add(check);
    }

    private CompletableFuture<?> submit(ReportCheck report) {
        long notAfterMillis = views.current().image().timeMillis() + STALE_AFTER.toMillis();
        return writes.submit(WritePriority.REGISTRATION, new LoggedCommand(null, notAfterMillis, report), WRITE_TIMEOUT)
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (result != null && result.outcome() instanceof CommandOutcome.Rejected rejected) {
                                throw new CommandRejectedException(
                                        result.position(), rejected.reason(), rejected.detail());
                            }
                        },
                        thread);
    }

    private static <T> CompletableFuture<T> removed() {
        return CompletableFuture.failedFuture(new NoSuchElementException("the instance no longer has the check"));
    }
}
