package io.serviceregistry.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Runs {@code members replace} against a leader with scripted responses. */
class MembershipRetryIntegrationTest {
    private static final String REJECTED = "MEMBERSHIP_REFUSED";

    @Test
    void retriesARejectionWhileTheInvitedNodeMayBeStarting() throws IOException {
        assertExit(0, new SystemCliClock(), "INDETERMINATE", REJECTED, "OK");
    }

    @Test
    void reportsARejectionOfTheFirstAttemptAtOnce() throws IOException {
        assertExit(1, new SystemCliClock(), REJECTED, "OK");
    }

    @Test
    void reportsARejectionThatPersists() throws IOException {
        assertExit(1, new ManualClock(), "INDETERMINATE", REJECTED);
    }

    /** Checks the exit code if the leader gives these responses in order, and then repeats the last one. */
    private static void assertExit(int expected, CliClock clock, String... responses) throws IOException {
        AtomicInteger calls = new AtomicInteger();
        Server leader = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new AdminServiceGrpc.AdminServiceImplBase() {
                    @Override
                    public void replaceMember(ReplaceMemberRequest request, StreamObserver<ReplaceMemberResponse> out) {
                        respond(responses[Math.min(calls.getAndIncrement(), responses.length - 1)], out);
                    }
                })
                .build()
                .start();
        String address = "--address=127.0.0.1:" + leader.getPort();
        List<String> arguments = List.of("--timeout=1h", address, "members", "replace", "n2");
        try (RunningCommand command = new RunningCommand(clock, arguments)) {
            assertThat(command.awaitExit()).as(() -> command.printed().err()).isEqualTo(expected);
        } finally {
            leader.shutdownNow();
        }
    }

    private static void respond(String reason, StreamObserver<ReplaceMemberResponse> out) {
        if (reason.equals("OK")) {
            out.onNext(ReplaceMemberResponse.getDefaultInstance());
            out.onCompleted();
            return;
        }
        ErrorInfo.Builder info = ErrorInfo.newBuilder().setDomain("registry").setReason(reason);
        out.onError(StatusProto.toStatusRuntimeException(Status.newBuilder()
                .setCode(reason.equals(REJECTED) ? Code.FAILED_PRECONDITION_VALUE : Code.UNAVAILABLE_VALUE)
                .addDetails(Any.pack(info.build()))
                .build()));
    }
}
