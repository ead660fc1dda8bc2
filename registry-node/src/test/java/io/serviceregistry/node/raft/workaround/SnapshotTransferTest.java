package io.serviceregistry.node.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptors;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCallStreamObserver;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Transfers five snapshot chunks to a fake follower that is protected by {@link SnapshotChunkOrderGuard}. */
class SnapshotTransferTest {
    private static final int CHUNKS = 5;

    private final List<Integer> received = new CopyOnWriteArrayList<>();
    private final List<Integer> acknowledged = new ArrayList<>();
    private volatile InstallSnapshotResult result = InstallSnapshotResult.SUCCESS;
    private volatile int lostReply = -1;
    private boolean isLeader = true;
    private Server follower;

    @BeforeEach
    void start() throws IOException {
        follower = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(ServerInterceptors.intercept(
                        new Follower(), new SnapshotChunkOrderGuard(), new AppendVoteOrderGuard(), new LostReply()))
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        follower.shutdownNow();
    }

    @Test
    void aTransferResumesAfterAFailureAndDeliversEachChunkOnce() throws Exception {
        lostReply = 2;

        assertThat(transfer()).isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(received).containsExactly(0, 1, 2, 3, 4);
        assertThat(acknowledged).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void onlyAReplyConfirmsTheLastChunk() {
        lostReply = CHUNKS - 1;

        assertThatThrownBy(this::transfer).isInstanceOf(IOException.class).hasMessageContaining("out of order");
    }

    @Test
    void aFollowerThatHasTheStateReceivesOneChunk() throws Exception {
        result = InstallSnapshotResult.ALREADY_INSTALLED;

        assertThat(transfer()).isEqualTo(InstallSnapshotResult.ALREADY_INSTALLED);
        assertThat(received).containsExactly(0);
    }

    @Test
    void aDeposedLeaderSendsNothing() {
        isLeader = false;

        assertThatThrownBy(this::transfer).hasMessage("this node is no longer the leader");
        assertThat(received).isEmpty();
    }

    private InstallSnapshotResult transfer() throws IOException, InterruptedException {
        return new SnapshotTransfer(
                        IntStream.range(0, CHUNKS)
                                .mapToObj(SnapshotTransferTest::chunk)
                                .iterator(),
                        () -> NettyChannelBuilder.forAddress(
                                        follower.getListenSockets().get(0))
                                .usePlaintext()
                                .build(),
                        () -> isLeader,
                        chunk -> acknowledged.add(chunk.getSnapshotChunk().getRequestIndex()))
                .run()
                .getResult();
    }

    private static InstallSnapshotRequestProto chunk(int index) {
        return InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(SnapshotChunkProto.newBuilder()
                        .setRequestId("transfer")
                        .setRequestIndex(index)
                        .setDone(index == CHUNKS - 1))
                .build();
    }

    /** Fails the call instead of sending one reply, as a broken connection does. */
    private final class LostReply implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            return next.startCall(
                    new SimpleForwardingServerCall<>(call) {
                        private boolean broken;

                        @Override
                        public void sendMessage(A reply) {
                            if (((InstallSnapshotReplyProto) reply).getRequestIndex() == lostReply) {
                                close(Status.UNAVAILABLE, new Metadata());
                            } else if (!broken) {
                                super.sendMessage(reply);
                            }
                        }

                        @Override
                        public void close(Status status, Metadata trailers) {
                            if (!broken) {
                                broken = true;
                                super.close(status, trailers);
                            }
                        }
                    },
                    headers);
        }
    }

    private final class Follower extends RaftServerProtocolServiceImplBase {
        @Override
        public StreamObserver<InstallSnapshotRequestProto> installSnapshot(
                StreamObserver<InstallSnapshotReplyProto> replies) {
            // Like Ratis, the fake follower accepts a chunk even if it cannot reply.
            ((ServerCallStreamObserver<?>) replies).setOnCancelHandler(() -> {});
            return new StreamObserver<>() {
                @Override
                public void onNext(InstallSnapshotRequestProto chunk) {
                    int index = chunk.getSnapshotChunk().getRequestIndex();
                    received.add(index);
                    replies.onNext(InstallSnapshotReplyProto.newBuilder()
                            .setResult(result)
                            .setRequestIndex(index)
                            .build());
                }

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
