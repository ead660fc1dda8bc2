package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes a snapshot chunk to Ratis only if the previous chunk was accepted.
 *
 * <p>Ratis 3.3.1 rejects out-of-order chunks itself, but only after incrementing a count of outstanding operations that it then never
 * decrements ({@code SnapshotInstallationHandler.checkAndInstallSnapshot}, {@code FollowerState.outstandingOp}). While that count is not
 * zero, the follower never starts an election. Such chunks follow every failed chunk, because leaders pipeline them. Leftover chunks of an
 * earlier attempt can also arrive after a leader has restarted a transfer.
 *
 * <p>A {@link SnapshotTransfer} may resume on a new call. If it repeats a chunk there, the rejection names the expected chunk. After any
 * other rejection the leader resends the snapshot from the start. Must run inside {@link AppendVoteOrderGuard}, which admits one chunk at a time.
 */
public final class SnapshotChunkOrderGuard implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotChunkOrderGuard.class);
    private static final Metadata.Key<String> EXPECTED_CHUNK =
            Metadata.Key.of("registry-expected-chunk", Metadata.ASCII_STRING_MARSHALLER);

    private record ExpectedChunk(String requestId, int index) {}

    /** The next expected chunk of the most recently started transfer; null if Ratis has failed to accept a chunk. */
    private volatile @Nullable ExpectedChunk expected;

    /** Returns the index of the expected chunk from the trailers of a rejection, or 0 if they contain none. */
    static int expectedChunk(@Nullable Metadata trailers) {
        String index = trailers == null ? null : trailers.get(EXPECTED_CHUNK);
        return index == null ? 0 : Integer.parseInt(index);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        CloseTrackingCall<Q, A> tracked = new CloseTrackingCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(tracked, headers)) {
            private boolean rejected;

            @Override
            public void onMessage(Q message) {
                if (!(message instanceof InstallSnapshotRequestProto install && install.hasSnapshotChunk())) {
                    super.onMessage(message);
                    return;
                }
                SnapshotChunkProto chunk = install.getSnapshotChunk();
                rejected |= tracked.closed || !admit(install, tracked);
                if (!rejected) {
                    expected = null;
                    super.onMessage(message);
                    if (!tracked.closed) {
                        expected = new ExpectedChunk(chunk.getRequestId(), chunk.getRequestIndex() + 1);
                    }
                }
            }

            @Override
            public void onHalfClose() {
                if (!rejected) {
                    super.onHalfClose();
                }
            }
        };
    }

    /** Returns whether the chunk is the first or the expected one, and closes the call if it is not. */
    private boolean admit(InstallSnapshotRequestProto install, ServerCall<?, ?> call) {
        SnapshotChunkProto chunk = install.getSnapshotChunk();
        if (chunk.getRequestIndex() == 0) {
            LOG.info(
                    "Receiving snapshot {} ({} bytes) from {}",
                    chunk.getTermIndex().getIndex(),
                    chunk.getTotalSize(),
                    install.getServerRequest().getRequestorId().toStringUtf8());
            return true;
        }
        ExpectedChunk now = expected;
        Metadata trailers = new Metadata();
        if (now != null && now.requestId().equals(chunk.getRequestId())) {
            if (now.index() == chunk.getRequestIndex()) {
                return true;
            }
            trailers.put(EXPECTED_CHUNK, Integer.toString(now.index()));
        }
        call.close(
                Status.FAILED_PRECONDITION.withDescription("chunk " + chunk.getRequestIndex() + " is out of order"),
                trailers);
        return false;
    }

    /** Records whether the call was closed, which Ratis does when it rejects a chunk. */
    private static final class CloseTrackingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile boolean closed;

        CloseTrackingCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            closed = true;
            super.close(status, trailers);
        }
    }
}
