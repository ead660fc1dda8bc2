package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous requests to the other nodes. Thread-safe, never blocks. A request fails if no response arrives in time; for
 * {@link #forward}, the outcome of the commands is then unknown.
 */
public interface PeerTransport {
    /** A command that a follower forwards to the leader. {@code remaining} is the time left until its deadline. */
    record ForwardedCommand(WritePriority priority, LoggedCommand command, Duration remaining) {}

    /**
     * The outcome of a forwarded command: either its result, or the reason why it was not proposed. If both are null, the outcome is
     * unknown.
     */
    record ForwardedOutcome(@Nullable CommandResult result, NotProposedException.@Nullable Reason notProposed) {
        /** The outcome of a command that may or may not be in the log. */
        public static final ForwardedOutcome INDETERMINATE = new ForwardedOutcome(null, null);
    }

    /** The leader's response to a read index request. */
    sealed interface ReadIndexResult {
        /** A majority confirmed the leader's term. Every write acknowledged before the request is at or below {@code commitIndex}. */
        record Index(long commitIndex) implements ReadIndexResult {}

        /** The read must be retried: the node is not the leader of the term, or no majority confirmed it in time. */
        record Retry() implements ReadIndexResult {}

        /** The membership is changing, so the read must be confirmed by a barrier command in the log. */
        record UseLogBarrier() implements ReadIndexResult {}
    }

    /** Forwards commands to the presumed leader, and returns one outcome per command, in order. */
    CompletableFuture<List<ForwardedOutcome>> forward(String nodeId, List<ForwardedCommand> commands, Duration timeout);

    /** Requests the commit index from the leader of {@code term}. */
    CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout);

    /** Requests the current Raft term of a node. */
    CompletableFuture<Long> currentTerm(String nodeId, Duration timeout);

    /**
     * Requests a node's state digest at a log index. The result is empty if the node has not reached that index or no longer has the
     * digest.
     */
    CompletableFuture<OptionalLong> stateDigest(String nodeId, long logIndex, Duration timeout);
}
