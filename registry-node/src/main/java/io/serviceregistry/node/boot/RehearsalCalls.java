package io.serviceregistry.node.boot;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.node.config.NodeConfig;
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
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The calls of the {@link Rehearsal}: those that most nodes receive in their first seconds. A rejected call is not an error. */
final class RehearsalCalls {
    private static final String NAMESPACE = "default";
    private static final String SERVICE = "a";

    private RehearsalCalls() {}

    static void sendTo(NodeConfig node) throws IOException {
        HttpURLConnection register = request(node, "/register");
        register.setDoOutput(true);
        register.getOutputStream().write("{\"service\":\"a\",\"address\":\"a:1\"}".getBytes(StandardCharsets.UTF_8));
        register.getResponseCode();
        for (String path : List.of("/readyz", "/v1/namespaces/default/services/a/instances")) {
            request(node, path).getResponseCode();
        }
        ManagedChannel channel = NettyChannelBuilder.forTarget(
                        node.self().grpc().toString())
                .proxyDetector(address -> null)
                .usePlaintext()
                .build();
        try {
            sendGrpc(channel, node.self().id().toString());
        } catch (StatusRuntimeException e) {
            System.err.println("Skipped the remaining calls, probably because of an election: " + e.getStatus());
        } finally {
            channel.shutdownNow();
        }
    }

    private static void sendGrpc(ManagedChannel channel, String instanceId) {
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

    private static HttpURLConnection request(NodeConfig node, String path) throws IOException {
        URI uri = URI.create("http://" + node.self().http().orElseThrow() + path);
        return (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    }
}
