package io.serviceregistry.cli;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.serviceregistry.proto.v1.DeregisterResponse;
import io.serviceregistry.proto.v1.DiscoverResponse;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.io.IOException;
import java.net.InetSocketAddress;

/** A stub gRPC server with fixed responses for the {@link CliCdsTrainingRun}, because the node may not be installed with registryctl. */
final class StubGrpcServer {
    private StubGrpcServer() {}

    /** Serves on loopback until the process exits, and returns the port. */
    static int start() throws IOException {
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
                .addInstances(Instance.newBuilder().setSpec(spec).setLeaseId(1))
                .build();
        var discovery = ServerServiceDefinition.builder(DiscoveryServiceGrpc.SERVICE_NAME);
        respond(discovery, DiscoveryServiceGrpc.getDiscoverMethod(), found);
        var registration = ServerServiceDefinition.builder(RegistrationServiceGrpc.SERVICE_NAME);
        var registered = RegisterResponse.newBuilder().setLeaseId(1).build();
        respond(registration, RegistrationServiceGrpc.getRegisterMethod(), registered);
        respond(registration, RegistrationServiceGrpc.getDeregisterMethod(), DeregisterResponse.getDefaultInstance());
        return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(discovery.build())
                .addService(registration.build())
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
