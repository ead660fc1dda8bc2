package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.raft.storage.RaftPaths;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceImplBase;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.ProtoUtils;

/**
 * Fakes all members of a Raft group except one. They grant every vote, and one of them acts as the leader of the real member. Thread-safe.
 */
final class FakeRaftMembers extends RaftServerProtocolServiceImplBase implements AutoCloseable {
    private final ClusterMember leader;
    private final ClusterMember real;
    private final List<Server> servers = new ArrayList<>();
    private final ManagedChannel channel;
    private final Queue<RequestVoteRequestProto> votes = new ConcurrentLinkedQueue<>();

    /**
     * @param real the id of the real member; the first of the others acts as the leader
     */
    FakeRaftMembers(TestRaftGroupConfig group, String real) {
        this.real = group.all().stream()
                .filter(member -> member.id().equals(real))
                .findFirst()
                .orElseThrow();
        List<ClusterMember> fakes =
                group.all().stream().filter(member -> !member.equals(this.real)).toList();
        this.leader = fakes.get(0);
        fakes.forEach(member -> servers.add(serve(member)));
        this.channel = NettyChannelBuilder.forAddress(
                        TestRaftGroupConfig.socket(this.real.raft().toString()))
                .usePlaintext()
                .build();
    }

    private Server serve(ClusterMember member) {
        try {
            return NettyServerBuilder.forAddress(
                            TestRaftGroupConfig.socket(member.raft().toString()))
                    .addService(this)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the number of vote requests from the real member, excluding pre-votes. */
    int votes() {
        return votes.size();
    }

    @Override
    public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> response) {
        if (!request.getPreVote()) {
            votes.add(request);
        }
        response.onNext(RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(request.getServerRequest().getRequestorId())
                        .setReplyId(request.getServerRequest().getReplyId())
                        .setRaftGroupId(request.getServerRequest().getRaftGroupId())
                        .setSuccess(true))
                .setTerm(request.getCandidateTerm())
                .setLastEntry(TermIndexProto.newBuilder().setTerm(1))
                .build());
        response.onCompleted();
    }

    /** Returns a vote request to the real member from a candidate with an empty log. */
    RequestVoteRequestProto voteRequest(long term) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(request())
                .setCandidateTerm(term)
                .build();
    }

    /** Sends snapshot chunks as the leader, without waiting for replies, and returns a future for the first reply. */
    CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto.Builder... chunks) {
        CompletableFuture<InstallSnapshotReplyProto> response = new CompletableFuture<>();
        StreamObserver<InstallSnapshotRequestProto> call =
                RaftServerProtocolServiceGrpc.newStub(channel).installSnapshot(new FirstReply<>(response));
        for (InstallSnapshotRequestProto.Builder chunk : chunks) {
            call.onNext(chunk.setServerRequest(request()).build());
        }
        call.onCompleted();
        return response;
    }

    /** Sends entries as the leader on a new stream, as after a broken connection. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto.Builder entries) {
        CompletableFuture<AppendEntriesReplyProto> response = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .appendEntries(new FirstReply<>(response))
                .onNext(entries.setServerRequest(request()).build());
        return response;
    }

    private RaftRpcRequestProto request() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(leader.id()))
                .setReplyId(ByteString.copyFromUtf8(real.id()))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        RaftGroupId.valueOf(RaftPaths.groupUuid(TestRaftGroupConfig.CLUSTER))))
                .build();
    }

    @Override
    public void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
    }

    private record FirstReply<A>(CompletableFuture<A> response) implements StreamObserver<A> {
        @Override
        public void onNext(A reply) {
            response.complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            response.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
