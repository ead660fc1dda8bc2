package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of the write path: forwards all queued writes to the leader, in one batch per round. Confined to the proposer thread.
 */
final class WriteForwarder {
    private record Batch(String leader, long sentAtNanos, CompletableFuture<List<ForwardedOutcome>> response) {}

    private final ConsensusView consensus;
    private final PeerTransport peers;
    private final WriteQueues queues;
    private final WriteBatchConfig config;
    private final Executor completions;
    private final BiConsumer<PendingWrite, @Nullable Throwable> onFailure;
    private final Queue<Batch> inFlight = new ConcurrentLinkedQueue<>();

    WriteForwarder(
            ConsensusView consensus,
            PeerTransport peers,
            WriteQueues queues,
            WriteBatchConfig config,
            Executor completions,
            BiConsumer<PendingWrite, @Nullable Throwable> onFailure) {
        this.consensus = consensus;
        this.peers = peers;
        this.queues = queues;
        this.config = config;
        this.completions = completions;
        this.onFailure = onFailure;
    }

    /** Forwards one batch. Returns false if nothing was sent, because no batch is ready or no leader is known. */
    boolean runOnce(long nowNanos) {
        String leader = consensus.leaderId().orElse(consensus.nodeId());
        if (leader.equals(consensus.nodeId())) {
            return false;
        }
        abandonStaleBatches(leader);
        if (isBatching(nowNanos)) {
            return false;
        }
        List<PendingWrite> writes = queues.take(config.maxEntryCommands(), config.maxEntryBytes());
        if (writes.isEmpty()) {
            return false;
        }
        List<ForwardedCommand> commands = new ArrayList<>(writes.size());
        for (PendingWrite write : writes) {
            Duration remaining = Duration.ofNanos(Math.max(0, write.deadlineNanos() - nowNanos));
            commands.add(new ForwardedCommand(write.priority(), write.command(), remaining));
        }
        CompletableFuture<List<ForwardedOutcome>> response = peers.forward(leader, commands, config.forwardTimeout());
        Batch batch = new Batch(leader, nowNanos, response);
        inFlight.add(batch);
        CompletionBatch<Integer> callers = CompletionBatch.ofWrites(writes, completions);
        var unused = response.whenComplete((outcomes, failure) -> {
            inFlight.remove(batch);
            if (!queues.isEmpty()) {
                queues.signal();
            }
            callers.complete(
                    i -> complete(writes.get(i), failure == null && i < outcomes.size() ? outcomes.get(i) : null));
        });

        return true;
    }

    /** Fails the batches that are in flight to a former leader without waiting for their timeout, because that node may hang. */
    void abandonStaleBatches(String leader) {
        for (Batch batch : inFlight) {
            if (!batch.leader().equals(leader)) {
                batch.response().completeExceptionally(new IndeterminateOutcomeException("the leader changed"));
            }
        }
    }

    /**
     * Returns true while new writes should wait for a recently sent batch. The wait is short, because that batch may be lost in a partition
     * and must not delay renewals once the leader is reachable again.
     */
    private boolean isBatching(long nowNanos) {
        for (Batch batch : inFlight) {
            if (!batch.response().isDone() && nowNanos - batch.sentAtNanos() < WriteBatchConfig.BATCH_DELAY_NANOS) {
                return true;
            }
        }
        return false;
    }

    private void complete(PendingWrite write, @Nullable ForwardedOutcome outcome) {
        if (outcome == null) {
            // The batch was sent but no response arrived, so the outcome of the write is unknown.
            onFailure.accept(write, new IndeterminateOutcomeException("the leader did not respond"));
            return;
        }

        CommandResult result = outcome.result();
        if (result != null) {
            write.complete(result);
        } else if (outcome.notProposed() != null) {
            onFailure.accept(write, new NotProposedException(outcome.notProposed()));
        } else {
            onFailure.accept(write, new IndeterminateOutcomeException("the leader could not determine the outcome"));
        }
    }
}
