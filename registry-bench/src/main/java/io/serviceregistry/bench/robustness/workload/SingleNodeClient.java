package io.serviceregistry.bench.robustness.workload;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.load.GrpcChannels;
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
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A gRPC client for exactly one node, with its own connection and without retries or failover. Thread-safe. */
public final class SingleNodeClient implements AutoCloseable {
    private static final Duration READ_DEADLINE = Duration.ofSeconds(20);

    private final String node;
    private final ManagedChannel channel;
    private final Channel withToken;

    /** Creates a client for a node. Response callbacks run on {@code executor}. */
    public SingleNodeClient(String node, String address, ClientCredentials credentials, Executor executor) {
        this(
                node,
                GrpcChannels.builderFor(address, credentials.withToken(""))
                        .executor(executor)
                        .build(),
                credentials.token());
    }

    private SingleNodeClient(String node, ManagedChannel channel, String token) {
        this.node = node;
        this.channel = channel;
        this.withToken = ClientInterceptors.intercept(
                channel, ClientCredentials.NONE.withToken(token).interceptors());
    }

    /** Returns a client that shares this connection, but sends a different token. */
    SingleNodeClient with(String token) {
        return new SingleNodeClient(node, channel, token);
    }

    /** Returns the id of the node. */
    public String node() {
        return node;
    }

    /** Makes a unary call. On failure, the future completes with a {@link StatusRuntimeException}. */
    public <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration deadline) {
        CompletableFuture<R> response = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
        ClientCalls.asyncUnaryCall(newCall(method, options), request, new StreamObserver<R>() {
            @Override
            public void onNext(R value) {
                response.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                response.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return response;
    }

    /** Creates a unary or streaming call. */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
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

    /** Returns true if the node reported that a failed write was not applied. Otherwise the write may take effect, now or later. */
    static boolean isNotApplied(Throwable failure) {
        return "not_applied".equals(detailsOf(failure).get("outcome"));
    }

    /** Returns the error reason that the node reported, or the gRPC status code if there is none. */
    static String reasonOf(Throwable failure) {
        return errorInfo(failure)
                .map(ErrorInfo::getReason)
                .orElseGet(() -> cause(failure) instanceof StatusRuntimeException status
                        ? status.getStatus().getCode().toString()
                        : String.valueOf(cause(failure)));
    }

    /** Returns the metadata that the node attached to an error, or an empty map if the error did not come from the node. */
    static Map<String, String> detailsOf(Throwable failure) {
        return errorInfo(failure).map(ErrorInfo::getMetadataMap).orElse(Map.of());
    }

    /** Returns true if the error came from the node itself, which proves that the node received the call. */
    static boolean isFromNode(Throwable failure) {
        return errorInfo(failure).isPresent();
    }

    private static Optional<ErrorInfo> errorInfo(Throwable failure) {
        com.google.rpc.Status status = StatusProto.fromThrowable(cause(failure));
        if (status == null) {
            return Optional.empty();
        }
        return status.getDetailsList().stream()
                .filter(detail -> detail.is(ErrorInfo.class))
                .map(detail -> {
                    try {
                        return detail.unpack(ErrorInfo.class);
                    } catch (InvalidProtocolBufferException e) {
                        throw new IllegalStateException("a node sent error details that cannot be read", e);
                    }
                })
                .findFirst();
    }

    private static Throwable cause(@Nullable Throwable failure) {
        if (failure == null) {
            throw new IllegalArgumentException("failure: null (expected: a failure)");
        }
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
