package io.serviceregistry.cli.command.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.EmptyReason;
import io.serviceregistry.proto.v1.ExplainTrafficRequest;
import io.serviceregistry.proto.v1.ExplainTrafficResponse;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs lookups against a server that rejects {@code ExplainTraffic}. */
class MissingExplanationIntegrationTest {

    @Test
    void theLookupSucceedsAndSaysWhyItHasNoExplanation() throws Exception {
        var discovery = new DiscoveryServiceGrpc.DiscoveryServiceImplBase() {
            @Override
            public void discover(DiscoverRequest request, StreamObserver<DiscoverResponse> responses) {
                responses.onNext(DiscoverResponse.newBuilder()
                        .setService("web")
                        .setTotal(1)
                        .setEmptyReason(EmptyReason.EMPTY_REASON_ALL_DRAINING)
                        .build());
                responses.onCompleted();
            }
        };
        var incidents = new IncidentServiceGrpc.IncidentServiceImplBase() {
            @Override
            public void explainTraffic(
                    ExplainTrafficRequest request, StreamObserver<ExplainTrafficResponse> responses) {
                responses.onError(Status.INVALID_ARGUMENT
                        .withDescription("rejected by the test")
                        .asRuntimeException());
            }
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(discovery)
                .addService(incidents)
                .build()
                .start();
        try {
            RecordingTerminal text = discover(server, "table");
            assertThat(text.out()).contains("every live instance that matches is draining");
            assertThat(text.err()).contains("Cannot show why an instance gets no calls", "rejected by the test");
            assertThat(discover(server, "json").out()).contains("\"explanation\":null");
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    private static RecordingTerminal discover(Server server, String format) {
        RecordingTerminal printed = new RecordingTerminal();
        ProcessContext context = new ProcessContext(
                Map.of(), null, "registryctl", Path.of(""), printed.terminal(), new SystemCliClock());
        String[] arguments = {
            "discover", "web", "--timeout=1m", "-o", format, "--address", "127.0.0.1:" + server.getPort()
        };
        assertThat(RegistryCtl.commandLine(context, arguments).execute(arguments))
                .as(printed::err)
                .isZero();
        return printed;
    }
}
