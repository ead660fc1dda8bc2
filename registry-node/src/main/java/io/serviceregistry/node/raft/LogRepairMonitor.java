package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.raft.storage.VoteBlockAfterLogLoss;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lifts the {@link VoteBlockAfterLogLoss} once the leader has restored this node's log.
 *
 * <p>The node proposes a {@link Barrier} and waits until it has applied that entry. Reaching the leader's commit index is not enough: the
 * leader may yet commit an entry because of an acknowledgement from before the damage. The new entry also makes a leader notice that this
 * follower has less than it acknowledged.
 */
public final class LogRepairMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LogRepairMonitor.class);
    private static final Duration BARRIER_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_TIMEOUT_FACTOR = 12;
    private static final int WARN_EVERY_TICKS = 30;

    private final RatisNode raft;
    private final CommandSubmitter writes;
    private final ViewPublisher views;
    private final Executor disk;
    private final FaultHandler faults;
    private final AtomicBoolean hasBarrier = new AtomicBoolean();
    private int ticksWithoutLeader;
    private int timeoutFactor;

    /**
     * @param disk executor for tasks that block on disk I/O
     */
    public LogRepairMonitor(
            RatisNode raft, CommandSubmitter writes, ViewPublisher views, Executor disk, FaultHandler faults) {
        this.raft = raft;
        this.writes = writes;
        this.views = views;
        this.disk = disk;
        this.faults = faults;
    }

    /** Advances a pending log repair. Must be called once a second, by one thread. Does not block. */
    public void tick() {
        if (!raft.isRepairing()) {
            return;
        }
        if (raft.consensus().leaderId().isEmpty() && ++ticksWithoutLeader % WARN_EVERY_TICKS == 0) {
            LOG.warn(
                    "The repair of the Raft log is waiting for a leader. Start the other members. If their data is lost"
                            + " or damaged too, keep all data directories and run: registry-node --config FILE --salvage BACKUP");
        }
        if (hasBarrier.compareAndSet(false, true)) {
            // Each attempt waits longer, because a commit may take any time on slow disks.
            timeoutFactor = raft.consensus().leaderId().isEmpty() ? 1 : Math.min(timeoutFactor + 1, MAX_TIMEOUT_FACTOR);
            var unused = writes.submit(
                            WritePriority.READ,
                            LoggedCommand.internal(new Barrier()),
                            BARRIER_TIMEOUT.multipliedBy(timeoutFactor))
                    .thenCompose(result -> views.awaitIndex(result.position().logIndex()))
                    .thenAcceptAsync(view -> finish(view.image().logIndex()), disk)
                    .whenComplete((done, failure) -> hasBarrier.set(false));
        }
    }

    private void finish(long index) {
        try {
            raft.liftFence();
            LOG.info("Repaired the Raft log up to entry {}. This node takes part in elections again.", index);
        } catch (IOException e) {
            faults.onDiskFailure("the voting fence cannot be deleted", e);
        }
    }
}
