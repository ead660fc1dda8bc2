package io.serviceregistry.node.checks;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.replication.Writes;
import io.serviceregistry.node.service.RejectedException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Writes the results of this node's health checks to the Raft log, and has other nodes confirm failures. Confined to the health check
 * thread.
 */
final class CheckReports implements OwnedCheck.Surroundings {
    private static final Duration WRITE_WITHIN = Duration.ofSeconds(5);
    /**
     * Registry time after which a report is discarded, so that one delayed in a paused node cannot overwrite the result of the check's next
     * owner.
     */
    private static final Duration STALE_AFTER = WRITE_WITHIN.multipliedBy(2);

    private final Views views;
    private final Writes writes;
    private final Colleagues colleagues;
    private final Executor thread;
    private final Set<OwnedCheck> unsettled = new LinkedHashSet<>();

    CheckReports(Views views, Writes writes, Colleagues colleagues, Executor thread) {
        this.views = views;
        this.writes = writes;
        this.colleagues = colleagues;
        this.thread = thread;
    }

    void tick() {
        List<OwnedCheck> due = List.copyOf(unsettled);
        unsettled.clear();
        due.forEach(OwnedCheck::settle);
    }

    @Override
    public Optional<Finding> findLogged(ProbedCheck check) {
        return check.findLogged(views.current());
    }

    @Override
    public CompletableFuture<Finding> secondOpinion(ProbedCheck check, Finding own, boolean urgent) {
        return colleagues.secondOpinion(check, own, urgent);
    }

    @Override
    public CompletableFuture<?> report(ProbedCheck check, Finding finding) {
        long notAfterMillis = views.current().image().timeMillis() + STALE_AFTER.toMillis();
        return writes.submit(
                        Lane.REGISTRATION, new LoggedCommand(null, notAfterMillis, check.report(finding)), WRITE_WITHIN)
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (result != null && result.outcome() instanceof Outcome.Rejected rejected) {
                                throw new RejectedException(result.position(), rejected.reason(), rejected.detail());
                            }
                        },
                        thread);
    }

    @Override
    public void tryAgain(OwnedCheck check) {
        unsettled.add(check);
    }
}
