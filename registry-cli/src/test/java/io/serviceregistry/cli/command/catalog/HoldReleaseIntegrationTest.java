package io.serviceregistry.cli.command.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.cli.testkit.RunningCommand;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.Hold;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListHoldsResponse;
import io.serviceregistry.proto.v1.ReleaseHoldRequest;
import io.serviceregistry.proto.v1.ReleaseHoldResponse;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code hold release --all} against a scripted node, which lists two services and rejects the release of the first. */
class HoldReleaseIntegrationTest {

    @ParameterizedTest
    @CsvSource({
        "SERVICE_NOT_HELD,  FAILED_PRECONDITION, 0, Released 1 service.",
        "PERMISSION_DENIED, PERMISSION_DENIED,   7, Released 1 service.",
        "INVALID_FIELD,     INVALID_ARGUMENT,    2, Stopped at default/first"
    })
    void continuesOnlyAfterAnEndedHoldOrAMissingPermission(String reason, Code code, int exitCode, String text)
            throws IOException {
        Status rejection = Status.newBuilder()
                .setCode(code.getNumber())
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain("registry")
                        .setReason(reason)
                        .putMetadata("outcome", "not_applied")
                        .build()))
                .build();
        Server node = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new TwoHolds())
                .addService(new RejectsFirstRelease(rejection))
                .build()
                .start();
        List<String> arguments =
                List.of("--timeout=1m", "--address=127.0.0.1:" + node.getPort(), "hold", "release", "--all");
        try (RunningCommand command = new RunningCommand(new SystemCliClock(), arguments)) {
            assertThat(command.awaitExit()).as(() -> command.printed().err()).isEqualTo(exitCode);
            assertThat(command.printed().out() + command.printed().err()).contains(text);
        } finally {
            node.shutdownNow();
        }
    }

    private static final class TwoHolds extends IncidentServiceGrpc.IncidentServiceImplBase {
        @Override
        public void listHolds(ListHoldsRequest request, StreamObserver<ListHoldsResponse> out) {
            out.onNext(ListHoldsResponse.newBuilder()
                    .addHolds(Hold.newBuilder().setNamespace("default").setService("first"))
                    .addHolds(Hold.newBuilder().setNamespace("default").setService("second"))
                    .build());
            out.onCompleted();
        }
    }

    private static final class RejectsFirstRelease extends AdminServiceGrpc.AdminServiceImplBase {
        private final Status rejection;

        RejectsFirstRelease(Status rejection) {
            this.rejection = rejection;
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> out) {
            out.onNext(StatusResponse.newBuilder().setReady(true).build());
            out.onCompleted();
        }

        @Override
        public void releaseHold(ReleaseHoldRequest request, StreamObserver<ReleaseHoldResponse> out) {
            if (request.getService().equals("first")) {
                out.onError(StatusProto.toStatusRuntimeException(rejection));
                return;
            }
            out.onNext(ReleaseHoldResponse.getDefaultInstance());
            out.onCompleted();
        }
    }
}
