package io.serviceregistry.cli;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.TransactResponse;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A stub gRPC server with fixed responses for the {@link CliCdsTrainingRun}, because the node may not be installed with registryctl. */
final class StubGrpcServer {
    static final String PORTS = "ports: ";

    private StubGrpcServer() {}

    /**
     * Writes {@code certs} and {@code token} to the working directory, and prints a plaintext port and a TLS port, after
     * {@link #PORTS}. Serves until its standard input ends.
     */
    public static void main(String[] args) throws IOException {
        int exitCode = CliCdsTrainingRun.run("certs init certs --cluster a n1=127.0.0.1")
                | CliCdsTrainingRun.run("token new a --out token");
        Terminal.ofProcess(false, false, Map.of())
                .print(PORTS + start(null) + ' ' + start(new CertsFolder(Path.of("certs"))));
        System.in.readAllBytes();
        System.exit(exitCode);
    }

    /** Serves on loopback, and returns the port. Uses TLS if {@code certs} is not null. */
    private static int start(@Nullable CertsFolder certs) throws IOException {
        InstanceSpec spec = InstanceSpec.newBuilder()
                .setKey(InstanceKey.newBuilder()
                        .setNamespace("default")
                        .setService("a")
                        .setInstanceId("1"))
                .addEndpoints(Endpoint.newBuilder().setName("http").setUri("http://127.0.0.1:1"))
                .putMetadata("version", "1")
                .build();
        DiscoverResponse found = DiscoverResponse.newBuilder()
                .setService("a")
                .addInstances(Instance.newBuilder()
                        .setSpec(spec)
                        .setLeaseId(1)
                        .setStatus(EffectiveStatus.EFFECTIVE_STATUS_UP)
                        .setHealthy(true))
                .build();
        GetKeyResponse key = GetKeyResponse.newBuilder()
                .setEntry(KeyEntry.newBuilder().setKey("a").setModifiedRevision(1))
                .build();
        var server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0));
        if (certs != null) {
            server.useTransportSecurity(
                    certs.certificateOf("n1").toFile(), certs.keyOf("n1").toFile());
        }
        var discovery = ServerServiceDefinition.builder(DiscoveryServiceGrpc.SERVICE_NAME);
        respond(discovery, DiscoveryServiceGrpc.getDiscoverMethod(), found);
        respond(discovery, DiscoveryServiceGrpc.getListServicesMethod(), ListServicesResponse.getDefaultInstance());
        var registration = ServerServiceDefinition.builder(RegistrationServiceGrpc.SERVICE_NAME);
        var registered = RegisterResponse.newBuilder().setLeaseId(1).build();
        respond(registration, RegistrationServiceGrpc.getRegisterMethod(), registered);
        respond(registration, RegistrationServiceGrpc.getDeregisterMethod(), DeregisterResponse.getDefaultInstance());
        var keys = ServerServiceDefinition.builder(KeyValueServiceGrpc.SERVICE_NAME);
        respond(keys, KeyValueServiceGrpc.getGetKeyMethod(), key);
        respond(keys, KeyValueServiceGrpc.getTransactMethod(), TransactResponse.getDefaultInstance());
        return server.addService(discovery.build())
                .addService(registration.build())
                .addService(keys.build())
                .build()
                .start()
                .getPort();
    }

    private static <Q, R> void respond(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method, R response) {
        service.addMethod(method, ServerCalls.asyncUnaryCall((request, responses) -> {
            responses.onNext(response);
            responses.onCompleted();
        }));
    }
}
