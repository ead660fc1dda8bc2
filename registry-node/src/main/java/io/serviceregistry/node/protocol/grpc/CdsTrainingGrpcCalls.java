package io.serviceregistry.node.protocol.grpc;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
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
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Sends the gRPC calls of a fleet of Java clients, as part of the training run that creates the class archive. Each client has its own
 * connection, one lease and three watches.
 */
public final class CdsTrainingGrpcCalls {
    private static final String NAMESPACE = "default";
    private static final int WATCHES = 3;
    private static final int RENEWALS = 3;

    /** Enough for writes to share log entries, and for changes to reach several watches. */
    private static final int CONCURRENT_CLIENTS = 30;

    private static final int INSTANCES_PER_SERVICE = 10;

    private CdsTrainingGrpcCalls() {}

    /** Runs the clients against a node. A client ends at its first failed call, because an election may fail any. */
    public static void sendTo(String address, String nodeId, int clients, Executor threads) {
        IntStream.range(0, Math.min(clients, CONCURRENT_CLIENTS))
                .mapToObj(first -> CompletableFuture.runAsync(
                        () -> {
                            for (int client = first; client < clients; client += CONCURRENT_CLIENTS) {
                                runClient(address, nodeId + '-' + client, client);
                            }
                        },
                        threads))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void runClient(String address, String id, int number) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(address)
                .proxyDetector(target -> null)
                .usePlaintext()
                .build();
        try {
            send(channel, id, number);
        } catch (StatusRuntimeException e) {
            System.err.println("Skipped the remaining gRPC calls: " + e.getStatus());
        } finally {
            channel.shutdownNow();
        }
    }

    private static void send(ManagedChannel channel, String id, int number) {
        var admin = AdminServiceGrpc.newBlockingStub(channel);
        var registration = RegistrationServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS);
        var discovery = DiscoveryServiceGrpc.newBlockingStub(channel);
        ResponseHeader header = admin.status(StatusRequest.getDefaultInstance()).getHeader();
        int service = number / INSTANCES_PER_SERVICE;
        long group = number + 1L;
        for (int i = 0; i < WATCHES; i++) {
            WatchRequest.Builder watch =
                    WatchRequest.newBuilder().setNamespace(NAMESPACE).addServices("s" + (service - i));
            watch.getBookmarkSharingBuilder().setGroupId(group).setWatchId(i);
            if (number % 2 == 1) {
                watch.getResumeBuilder().setClusterId(header.getClusterId()).setRevision(header.getRevision());
            }
            discovery.watch(watch.build()).next();
        }
        InstanceKey key = InstanceKey.newBuilder()
                .setNamespace(NAMESPACE)
                .setService("s" + service)
                .setInstanceId(id)
                .build();
        RegisterRequest.Builder register = RegisterRequest.newBuilder()
                .setInstance(InstanceSpec.newBuilder()
                        .setKey(key)
                        .addEndpoints(Endpoint.newBuilder().setName("http").setUri("http://" + id + ":1"))
                        .setZone("a")
                        .putMetadata("version", "1"));
        register.getRequestIdBuilder().setClientId(UUID.randomUUID().toString()).setSequence(1);
        long lease = registration.register(register.build()).getLeaseId();
        var renewal = KeepAliveRequest.newBuilder()
                .addLeaseIds(lease)
                .setBookmarkGroupId(group)
                .build();
        for (int i = 0; i < RENEWALS; i++) {
            ClientCalls.blockingServerStreamingCall(
                            channel, RegistrationServiceGrpc.getKeepAliveMethod(), CallOptions.DEFAULT, renewal)
                    .next();
        }
        admin.listMembers(ListMembersRequest.newBuilder().setWithoutStatus(true).build());
        discovery.discover(DiscoverRequest.newBuilder()
                .setNamespace(NAMESPACE)
                .setService(key.getService())
                .build());
        registration.deregister(
                DeregisterRequest.newBuilder().setKey(key).setLeaseId(lease).build());
    }
}
