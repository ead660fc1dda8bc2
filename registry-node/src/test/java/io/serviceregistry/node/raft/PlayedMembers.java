package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.Member;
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
 * All members of a group but one, as a test plays them: they vote for whoever asks, and one of them says to the real member what a
 * leader says. Thread-safe.
 */
final class PlayedMembers extends RaftServerProtocolServiceImplBase implements AutoCloseable {
    private final Member leader;
    private final Member real;
    private final List<Server> servers = new ArrayList<>();
    private final ManagedChannel channel;
    private final Queue<RequestVoteRequestProto> votes = new ConcurrentLinkedQueue<>();

    /** @param real the one that is not played; the first of the others leads */
    PlayedMembers(RaftMembers group, String real) {
        this.real = group.all().stream()
                .filter(member -> member.id().equals(real))
                .findFirst()
                .orElseThrow();
        List<Member> played =
                group.all().stream().filter(member -> !member.equals(this.real)).toList();
        this.leader = played.get(0);
        played.forEach(member -> servers.add(serve(member)));
        this.channel = NettyChannelBuilder.forAddress(
                        RaftMembers.socket(this.real.raft().toString()))
                .usePlaintext()
                .build();
    }

    private Server serve(Member member) {
        try {
            return NettyServerBuilder.forAddress(
                            RaftMembers.socket(member.raft().toString()))
                    .addService(this)
                    .build()
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** How often the real member has asked for a vote, pre-votes aside. */
    int votes() {
        return votes.size();
    }

    @Override
    public void requestVote(RequestVoteRequestProto request, StreamObserver<RequestVoteReplyProto> answer) {
        if (!request.getPreVote()) {
            votes.add(request);
        }
        answer.onNext(RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(request.getServerRequest().getRequestorId())
                        .setReplyId(request.getServerRequest().getReplyId())
                        .setRaftGroupId(request.getServerRequest().getRaftGroupId())
                        .setSuccess(true))
                .setTerm(request.getCandidateTerm())
                .setLastEntry(TermIndexProto.newBuilder().setTerm(1))
                .build());
        answer.onCompleted();
    }

    /** The leader's question for the real member's vote, as a candidate whose log is empty. */
    RequestVoteRequestProto standing(long term) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(request())
                .setCandidateTerm(term)
                .build();
    }

    /** The leader sends chunks of a snapshot, without waiting for an answer in between or at the end. */
    CompletableFuture<InstallSnapshotReplyProto> install(InstallSnapshotRequestProto.Builder... chunks) {
        CompletableFuture<InstallSnapshotReplyProto> answer = new CompletableFuture<>();
        StreamObserver<InstallSnapshotRequestProto> call =
                RaftServerProtocolServiceGrpc.newStub(channel).installSnapshot(new FirstAnswer<>(answer));
        for (InstallSnapshotRequestProto.Builder chunk : chunks) {
            call.onNext(chunk.setServerRequest(request()).build());
        }
        call.onCompleted();
        return answer;
    }

    /** The leader sends entries on a stream of their own, as after a broken connection. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto.Builder entries) {
        CompletableFuture<AppendEntriesReplyProto> answer = new CompletableFuture<>();
        RaftServerProtocolServiceGrpc.newStub(channel)
                .appendEntries(new FirstAnswer<>(answer))
                .onNext(entries.setServerRequest(request()).build());
        return answer;
    }

    private RaftRpcRequestProto request() {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(ByteString.copyFromUtf8(leader.id()))
                .setReplyId(ByteString.copyFromUtf8(real.id()))
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                        RaftGroupId.valueOf(RatisNode.groupUuid(RaftMembers.CLUSTER))))
                .build();
    }

    @Override
    public void close() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
    }

    private record FirstAnswer<A>(CompletableFuture<A> answer) implements StreamObserver<A> {
        @Override
        public void onNext(A reply) {
            answer.complete(reply);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {}
    }
}
