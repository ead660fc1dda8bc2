package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the Raft port serves only calls between nodes, so that clients cannot write, change the membership or remove the group. */
class RaftPortGuardClusterTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private static TestRaftMember member;
    private static ManagedChannel channel;

    @BeforeAll
    static void start(@TempDir Path directory) {
        TestRaftGroupConfig group = new TestRaftGroupConfig(directory, 1);
        member = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
        channel = NettyChannelBuilder.forAddress(TestRaftGroupConfig.socket(group.address("n1")))
                .usePlaintext()
                .build();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        channel.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        member.close();
    }

    @Test
    void rejectsAllClientAndAdminCalls() {
        Collection<MethodDescriptor<?, ?>> methods = new ArrayList<>();
        methods.addAll(RaftClientProtocolServiceGrpc.getServiceDescriptor().getMethods());
        methods.addAll(AdminProtocolServiceGrpc.getServiceDescriptor().getMethods());

        assertThat(methods)
                .isNotEmpty()
                .allSatisfy(method -> assertThat(statusOf(method, new byte[0]))
                        .returns(Status.Code.PERMISSION_DENIED, Status::getCode)
                        .returns("this port is for the nodes of the cluster only", Status::getDescription));
    }

    /** The call passes the guard, and fails in Ratis because the request has no group id. */
    @Test
    void allowsCallsBetweenNodes() {
        byte[] request = RequestVoteRequestProto.getDefaultInstance().toByteArray();

        assertThat(statusOf(RaftServerProtocolServiceGrpc.getRequestVoteMethod(), request)
                        .getCode())
                .isNotIn(Status.Code.PERMISSION_DENIED, Status.Code.UNAVAILABLE, Status.Code.UNIMPLEMENTED);
    }

    /** Calls a method with raw bytes, and returns the resulting status. */
    private Status statusOf(MethodDescriptor<?, ?> method, byte[] message) {
        MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.<byte[], byte[]>newBuilder()
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(method.getFullMethodName())
                .setRequestMarshaller(new Bytes())
                .setResponseMarshaller(new Bytes())
                .build();
        try {
            ClientCalls.blockingUnaryCall(
                    channel, raw, CallOptions.DEFAULT.withDeadlineAfter(60, TimeUnit.SECONDS), message);
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try (stream) {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
