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
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The follower's side of the write path: forwards all queued writes to the leader, in one batch per round and {@link
 * WriteCost.Kind}. The leader responds to a batch as a whole, so a write that it delays must not share one with renewals. Confined to the
 * proposer thread.
 */
final class WriteForwarder {
    private record Batch(
            String leader, WriteCost.Kind kind, long sentAtNanos, CompletableFuture<List<ForwardedOutcome>> response) {}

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

    /** Runs one round. Returns false if nothing was sent, because no batch is ready or no leader is known. */
    boolean runOnce(long nowNanos) {
        String leader = consensus.leaderId().orElse(consensus.nodeId());
        abandonStaleBatches(leader);
        if (leader.equals(consensus.nodeId())) {
            return false;
        }
        Set<WriteCost.Kind> batching = batchingKinds(nowNanos);
        List<PendingWrite> writes =
                queues.take(config.maxEntryCommands(), config.maxEntryBytes(), cost -> !batching.contains(cost.kind()));
        Map<WriteCost.Kind, List<PendingWrite>> byKind = new EnumMap<>(WriteCost.Kind.class);
        for (PendingWrite write : writes) {
            byKind.computeIfAbsent(write.cost().kind(), kind -> new ArrayList<>())
                    .add(write);
        }
        byKind.forEach((kind, batch) -> forward(leader, kind, batch, nowNanos));
        return !writes.isEmpty();
    }

    private void forward(String leader, WriteCost.Kind kind, List<PendingWrite> writes, long nowNanos) {
        List<ForwardedCommand> commands = new ArrayList<>(writes.size());
        Duration timeout = config.forwardTimeout();
        for (PendingWrite write : writes) {
            Duration remaining = Duration.ofNanos(Math.max(0, write.deadlineNanos() - nowNanos));
            commands.add(new ForwardedCommand(write.priority(), write.command(), remaining));
            timeout = remaining.compareTo(timeout) > 0 ? remaining : timeout;
        }
        CompletableFuture<List<ForwardedOutcome>> response = peers.forward(leader, commands, timeout);
        Batch batch = new Batch(leader, kind, nowNanos, response);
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
     * Returns the kinds whose writes should wait for a recently sent batch. The wait is short, because that batch may be lost in a partition
     * and must not delay renewals once the leader is reachable again.
     */
    private Set<WriteCost.Kind> batchingKinds(long nowNanos) {
        Set<WriteCost.Kind> kinds = EnumSet.noneOf(WriteCost.Kind.class);
        for (Batch batch : inFlight) {
            if (!batch.response().isDone() && nowNanos - batch.sentAtNanos() < WriteBatchConfig.BATCH_DELAY_NANOS) {
                kinds.add(batch.kind());
            }
        }
        return kinds;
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
