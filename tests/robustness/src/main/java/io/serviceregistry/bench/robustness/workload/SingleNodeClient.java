package io.serviceregistry.bench.robustness.workload;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
import io.serviceregistry.bench.load.UnaryCalls;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.ReadOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** A gRPC client for exactly one node, with its own connection and without retries or failover. Thread-safe. */
public final class SingleNodeClient implements AutoCloseable {
    private static final Duration READ_DEADLINE = Duration.ofSeconds(20);

    private final String node;
    private final ManagedChannel channel;
    private final Channel withToken;
    private final String token;
    private final BooleanSupplier inUse;

    /** Creates a client for a node. Response callbacks run on {@code executor}. */
    public SingleNodeClient(String node, String address, ClientCredentials credentials, Executor executor) {
        this(
                node,
                GrpcChannels.builderFor(address, credentials.withToken(""))
                        .executor(executor)
                        .build(),
                credentials.token(),
                () -> true);
    }

    private SingleNodeClient(String node, ManagedChannel channel, String token, BooleanSupplier inUse) {
        this.token = token;
        this.inUse = inUse;
        this.node = node;
        this.channel = channel;
        this.withToken = ClientInterceptors.intercept(
                channel, ClientCredentials.NONE.withToken(token).interceptors());
    }

    /** Returns a client that shares this connection, but sends a different token. */
    SingleNodeClient with(String otherToken) {
        return new SingleNodeClient(node, channel, otherToken, inUse);
    }

    /** Returns a client that shares this connection, and is in use only while a condition is true. Otherwise its calls fail unsent. */
    public SingleNodeClient onlyWhile(BooleanSupplier condition) {
        return new SingleNodeClient(node, channel, token, condition);
    }

    public boolean isInUse() {
        return inUse.getAsBoolean();
    }

    /** Returns a random client, which is in use if any is. */
    public static SingleNodeClient anyOf(List<SingleNodeClient> nodes, RandomGenerator random) {
        List<SingleNodeClient> used =
                nodes.stream().filter(SingleNodeClient::isInUse).toList();
        return used.isEmpty() ? nodes.get(0) : used.get(random.nextInt(used.size()));
    }

    public String node() {
        return node;
    }

    /** Makes a unary call. On failure, the future completes with a {@link StatusRuntimeException}. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration deadline) {
        return UnaryCalls.start(newCall(method, CallOptions.DEFAULT.withDeadlineAfter(deadline)), request);
    }

    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        if (!isInUse()) {
            return withToken.newCall(method, options.withDeadlineAfter(Duration.ofSeconds(-1)));
        }
        if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff(); // the workload is paced, so reconnect without backoff
        }
        return withToken.newCall(method, options);
    }

    /** Returns the instances of the services from the node's local state, including expired ones. */
    public Map<InstanceKey, Instance> localInstances(Collection<String> services) {
        Map<InstanceKey, Instance> localInstances = new HashMap<>();
        for (String service : services) {
            DiscoverRequest request = DiscoverRequest.newBuilder()
                    .setService(service)
                    .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                    .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL))
                    .build();
            call(DiscoveryServiceGrpc.getDiscoverMethod(), request, READ_DEADLINE)
                    .join()
                    .getInstancesList()
                    .forEach(instance -> localInstances.put(
                            InstanceKey.of(service, instance.getSpec().getKey().getInstanceId()), instance));
        }
        return localInstances;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
