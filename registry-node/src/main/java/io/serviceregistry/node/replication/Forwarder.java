package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.replication.Peers.ForwardedCommand;
import io.serviceregistry.node.replication.Peers.ForwardedOutcome;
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
final class Forwarder {
    private record Batch(String leader, long sentAtNanos, CompletableFuture<List<ForwardedOutcome>> answer) {}

    private final ConsensusView consensus;
    private final Peers peers;
    private final Lanes lanes;
    private final WriteConfig config;
    private final Executor completions;
    private final BiConsumer<PendingWrite, @Nullable Throwable> onFailure;
    private final Queue<Batch> inFlight = new ConcurrentLinkedQueue<>();

    Forwarder(
            ConsensusView consensus,
            Peers peers,
            Lanes lanes,
            WriteConfig config,
            Executor completions,
            BiConsumer<PendingWrite, @Nullable Throwable> onFailure) {
        this.consensus = consensus;
        this.peers = peers;
        this.lanes = lanes;
        this.config = config;
        this.completions = completions;
        this.onFailure = onFailure;
    }

    /** Forwards one batch. Returns false if nothing was sent, because no batch is ready or no leader is known. */
    boolean turn(long nowNanos) {
        String leader = consensus.leaderId().orElse(consensus.nodeId());
        if (leader.equals(consensus.nodeId())) {
            return false;
        }
        giveUp(leader);
        if (gathers(nowNanos)) {
            return false;
        }
        List<PendingWrite> writes = lanes.take(config.maxEntryCommands(), config.maxEntryBytes());
        if (writes.isEmpty()) {
            return false;
        }
        List<ForwardedCommand> commands = new ArrayList<>(writes.size());
        for (PendingWrite write : writes) {
            Duration remaining = Duration.ofNanos(Math.max(0, write.deadlineNanos() - nowNanos));
            commands.add(new ForwardedCommand(write.lane(), write.command(), remaining));
        }
        CompletableFuture<List<ForwardedOutcome>> answer = peers.forward(leader, commands, config.forwardTimeout());
        Batch batch = new Batch(leader, nowNanos, answer);
        inFlight.add(batch);
        CompletionBatch<Integer> callers = CompletionBatch.ofWrites(writes, completions);
        var unused = answer.whenComplete((outcomes, failure) -> {
            inFlight.remove(batch);
            if (!lanes.isEmpty()) {
                lanes.signal();
            }
            callers.complete(
                    i -> complete(writes.get(i), failure == null && i < outcomes.size() ? outcomes.get(i) : null));
        });

        return true;
    }

    /** Fails the batches that are in flight to a former leader without waiting for their timeout, because that node may hang. */
    void giveUp(String leader) {
        for (Batch batch : inFlight) {
            if (!batch.leader().equals(leader)) {
                batch.answer().completeExceptionally(new IndeterminateOutcomeException("the leader changed"));
            }
        }
    }

    /**
     * Returns true while new writes should wait for a recently sent batch. The wait is short, because that batch may be lost in a partition
     * and must not delay renewals once the leader is reachable again.
     */
    private boolean gathers(long nowNanos) {
        for (Batch batch : inFlight) {
            if (!batch.answer().isDone() && nowNanos - batch.sentAtNanos() < WriteConfig.GATHER_NANOS) {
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

        Result result = outcome.result();
        if (result != null) {
            write.complete(result);
        } else if (outcome.notProposed() != null) {
            onFailure.accept(write, new NotProposedException(outcome.notProposed()));
        } else {
            onFailure.accept(write, new IndeterminateOutcomeException("the leader could not determine the outcome"));
        }
    }
}
