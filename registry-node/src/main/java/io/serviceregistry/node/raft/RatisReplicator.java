package io.serviceregistry.node.raft;

import io.serviceregistry.node.codec.CommandCodec;
import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Replicator;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.RaftException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes entries to the local Ratis server. The append runs on the calling thread, and the rest is asynchronous.
 *
 * <p>The results come from the state machine, and Ratis' reply is used only to detect failures. A failed entry that was never appended is
 * reported as not proposed. Any other is indeterminate, because a later leader may still commit it.
 */
final class RatisReplicator implements Replicator {
    /** Maximum size of an entry: far above the largest batch, and below Ratis' limit, exceeding which would depose the leader. */
    static final int MAX_ENTRY_BYTES = 3 << 20;

    private final RaftServer.Division division;
    private final RaftClientAsynchronousProtocol protocol;
    // Each pair of client id and call id is used once, because Ratis would return the cached reply for a second use.
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callId = new AtomicLong();

    RatisReplicator(RaftServer.Division division) {
        this.division = division;
        if (!(division instanceof RaftClientAsynchronousProtocol asynchronous)) {
            throw new IllegalStateException("unsupported Ratis version: entries cannot be submitted in-process");
        }
        this.protocol = asynchronous;
    }

    @Override
    public int sizeOf(LoggedCommand command) {
        return CommandCodec.size(command);
    }

    @Override
    public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
        byte[] bytes = LogEntryCodec.encode(entry);
        PendingLogEntry pending = new PendingLogEntry(entry, bytes);
        if (bytes.length > MAX_ENTRY_BYTES) {
            pending.results().completeExceptionally(new NotProposedException(Reason.OVERLOADED));
            return pending.results();
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(division.getId())
                .setGroupId(division.getMemberId().getGroupId())
                .setCallId(callId.incrementAndGet())
                .setMessage(pending)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            var unused = protocol.submitClientRequestAsync(request)
                    .whenComplete((reply, failure) -> onReply(pending, reply, failure));
        } catch (IOException | RuntimeException e) {
            onReply(pending, null, e);
        }
        return pending.results();
    }

    private static void onReply(PendingLogEntry pending, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        if (reply != null && reply.isSuccess()) {
            // Normally a no-op, as apply has completed the results. Otherwise the caller must not wait forever.
            pending.results().completeExceptionally(new IndeterminateOutcomeException("the results were lost"));
            return;
        }
        RaftException rejection = reply == null ? null : reply.getException();
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        RuntimeException error;
        if (pending.isAppended()) {
            error = new IndeterminateOutcomeException(
                    "leadership was lost before the entry was committed: " + (rejection == null ? cause : rejection));
        } else {
            boolean full = rejection instanceof ResourceUnavailableException;
            error = new NotProposedException(full ? Reason.OVERLOADED : Reason.NOT_LEADER);
        }
        pending.results().completeExceptionally(error);
    }
}
