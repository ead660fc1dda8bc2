package io.serviceregistry.node.protocol.grpc;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Endpoint;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.WatchRequest;

/**
 * Sends the gRPC calls that most nodes receive in their first seconds, as part of the training run that creates the class data sharing
 * (CDS) archive.
 */
public final class CdsTrainingGrpcCalls {
    private static final String NAMESPACE = "default";
    private static final String SERVICE = "a";

    private CdsTrainingGrpcCalls() {}

    /**
     * Registers, renews, discovers and deregisters an instance.
     *
     * @throws io.grpc.StatusRuntimeException if the node rejects a call
     */
    public static void sendTo(String address, String instanceId) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(address)
                .proxyDetector(target -> null)
                .usePlaintext()
                .build();
        try {
            send(channel, instanceId);
        } finally {
            channel.shutdownNow();
        }
    }

    private static void send(ManagedChannel channel, String instanceId) {
        var registration = RegistrationServiceGrpc.newBlockingStub(channel);
        var discovery = DiscoveryServiceGrpc.newBlockingStub(channel);
        AdminServiceGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance());
        discovery
                .watch(WatchRequest.newBuilder()
                        .setNamespace(NAMESPACE)
                        .addServices(SERVICE)
                        .build())
                .next();
        InstanceKey key = InstanceKey.newBuilder()
                .setNamespace(NAMESPACE)
                .setService(SERVICE)
                .setInstanceId(instanceId)
                .build();
        InstanceSpec instance = InstanceSpec.newBuilder()
                .setKey(key)
                .addEndpoints(Endpoint.newBuilder().setName("http").setUri("http://127.0.0.1:1"))
                .putMetadata("version", "1")
                .build();
        long lease = registration
                .register(RegisterRequest.newBuilder().setInstance(instance).build())
                .getLeaseId();
        ClientCalls.blockingServerStreamingCall(
                        channel,
                        RegistrationServiceGrpc.getKeepAliveMethod(),
                        CallOptions.DEFAULT,
                        KeepAliveRequest.newBuilder().addLeaseIds(lease).build())
                .next();
        discovery.discover(DiscoverRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setService(SERVICE)
                .build());
        registration.deregister(
                DeregisterRequest.newBuilder().setKey(key).setLeaseId(lease).build());
    }
}
