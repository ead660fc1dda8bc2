package io.serviceregistry.node.replica.source;

import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Leader task that keeps the rest of the wait for replicas in the replicated state, and resumes that wait at the start of a term. Without
 * it, voters that restart before their replicas would expire the leases of all clients of those replicas.
 *
 * <p>It stores a countdown rather than a flag, so that repeated restarts cannot prolong the wait forever. While a replica reports, and in a
 * cluster without replicas, the value does not change and nothing is proposed. Confined to the proposer thread.
 */
public final class ReplicaWaitRecorder implements LeaderTask {
    /** The wait is rounded up to a multiple of this. It exceeds {@link ReplicaDirectory#MAX_SILENCE}, so a late report changes nothing. */
    private static final long STEP_MILLIS = 2_000;

    /** The time for which a proposal may be in flight before it is repeated. */
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final ReplicaDirectory directory;
    private final Clock clock;
    private long term;
    private long proposedAtNanos;

    public ReplicaWaitRecorder(ReplicaDirectory directory, Clock clock) {
        this.directory = directory;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        proposedAtNanos = clock.monotonicNanos() - RETRY_NANOS;
        directory.extendWait(Duration.ofMillis(current.get().image().scalars().replicaWaitMillis()));
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - proposedAtNanos < RETRY_NANOS) {
            return List.of();
        }
        long remainingMillis = (directory.remainingWait().toMillis() + STEP_MILLIS - 1) / STEP_MILLIS * STEP_MILLIS;
        if (remainingMillis == view.image().scalars().replicaWaitMillis()) {
            return List.of();
        }
        proposedAtNanos = nowNanos;
        return List.of(new SetReplicaWait(term, remainingMillis));
    }
}
