package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.raft.storage.DurableLogIndexFile.Mark;
import io.serviceregistry.node.storage.file.DamagedFileException;
import io.serviceregistry.node.storage.file.RedundantFile;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a node that has lost log entries from helping to elect a leader without them (ADR 0026).
 *
 * <p>While the fence is active, the node votes as if it still had its former log: only for a candidate whose last entry is at least the
 * former last entry. It does not become a candidate; {@code MemberIdTransport}, {@code FastElectionTrigger} and {@code RatisStateMachine} enforce
 * that too. It follows and acknowledges as usual. The fence survives restarts until it is lifted. Thread-safe.
 */
public final class VoteBlockAfterLogLoss implements ServerInterceptor {
    private final RedundantFile file;

    /** An empty file that exists while the fence is active, so that deleting the files of the fence does not lift it. */
    private final Path marker;

    private volatile @Nullable TermIndex formerEnd;

    private VoteBlockAfterLogLoss(Path storageDir) {
        this.file = new RedundantFile(
                StorageRecovery.siblingFile(storageDir, "fence"), "This node is repairing its log. Do not edit.");
        this.marker = storageDir.resolve("repairing");
    }

    /** @param term the node's current term */
    static VoteBlockAfterLogLoss open(Path storageDir, long term, StorageRepairRecorder repairs) throws IOException {
        VoteBlockAfterLogLoss fence = new VoteBlockAfterLogLoss(storageDir);
        try {
            Optional<Properties> stored = fence.file.recover(repairs);
            if (stored.isPresent()) {
                fence.formerEnd = TermIndex.valueOf(
                        Long.parseLong(stored.get().getProperty("term")),
                        Long.parseLong(stored.get().getProperty("index")));
            } else if (Files.exists(fence.marker)) {
                fence.activate(afterTerm(term));
            }
        } catch (DamagedFileException | NumberFormatException e) {
            fence.activate(afterTerm(term));
        }
        return fence;
    }

    /**
     * Returns the fence position to use if the former end of the log is unknown. A log with a later term contains all entries committed up
     * to {@code term}.
     */
    static TermIndex afterTerm(long term) {
        return TermIndex.valueOf(term + 1, 0);
    }

    public boolean isActive() {
        return formerEnd != null;
    }

    /** Returns whether the fence is active, and denies every candidate whose log ends before the mark. */
    boolean covers(Mark mark) {
        TermIndex end = formerEnd;
        return end != null && TermIndex.valueOf(mark.term(), mark.index()).compareTo(end) <= 0;
    }

    /** Activates the fence and fsyncs it. An active fence is never lowered. */
    synchronized void activate(TermIndex end) throws IOException {
        TermIndex earlier = formerEnd;
        TermIndex highest = earlier != null && earlier.compareTo(end) > 0 ? earlier : end;
        Properties properties = new Properties();
        properties.setProperty("term", Long.toString(highest.getTerm()));
        properties.setProperty("index", Long.toString(highest.getIndex()));
        file.write(properties);
        Files.createDirectories(marker.resolveSibling(""));
        Files.write(marker, new byte[0]);
        DurableFiles.fsyncParent(marker);
        formerEnd = highest;
    }

    public synchronized void lift() throws IOException {
        if (Files.deleteIfExists(marker)) {
            DurableFiles.fsyncParent(marker);
        }
        file.delete();
        formerEnd = null;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        // Read before Ratis compares the logs: the fence may be lifted before the reply is sent.
        TermIndex end = formerEnd;
        return end == null ? next.startCall(call, headers) : new FencedCall<>(call, end).start(headers, next);
    }

    /**
     * A call that denies votes to candidates behind the fence. Ratis may already have stored such a vote. It is then wasted, which is safe,
     * and pre-votes make it rare.
     */
    private static final class FencedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final TermIndex formerEnd;
        private volatile boolean isCandidateComplete;
        private volatile boolean isRejected;

        FencedCall(ServerCall<Q, A> call, TermIndex formerEnd) {
            super(call);
            this.formerEnd = formerEnd;
        }

        ServerCall.Listener<Q> start(Metadata headers, ServerCallHandler<Q, A> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
                @Override
                public void onMessage(Q message) {
                    if (message instanceof StartLeaderElectionRequestProto) {
                        isRejected = true;
                        close(Status.FAILED_PRECONDITION.withDescription("it is repairing its log"), new Metadata());
                        return;
                    }
                    if (message instanceof RequestVoteRequestProto vote) {
                        isCandidateComplete =
                                TermIndex.valueOf(vote.getCandidateLastEntry()).compareTo(formerEnd) >= 0;
                    }
                    super.onMessage(message);
                }

                @Override
                public void onHalfClose() {
                    if (!isRejected) {
                        super.onHalfClose();
                    }
                }
            };
        }

        @Override
        @SuppressWarnings("unchecked")
        public void sendMessage(A message) {
            super.sendMessage(message instanceof RequestVoteReplyProto reply ? (A) fenced(reply) : message);
        }

        /** Applies the fence to a vote reply. Reports the former end of the log, because Ratis ignores a voter with an empty log. */
        private RequestVoteReplyProto fenced(RequestVoteReplyProto reply) {
            return reply.toBuilder()
                    .setServerReply(reply.getServerReply().toBuilder()
                            .setSuccess(reply.getServerReply().getSuccess() && isCandidateComplete))
                    .setLastEntry(formerEnd.toProto())
                    .build();
        }
    }
}
