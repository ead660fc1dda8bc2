package io.serviceregistry.bench.fault;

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
import io.serviceregistry.bench.load.Channels;
import io.serviceregistry.bench.load.Credentials;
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

/** Calls to one node and no other, over a connection of its own: no retries, no second node. Thread-safe. */
final class NodeCalls implements AutoCloseable {
    private static final Duration LOOK = Duration.ofSeconds(20);

    private final String node;
    private final ManagedChannel channel;
    private final Channel withToken;

    /** Calls to a node; their answers are handled on {@code executor}. */
    NodeCalls(String node, String address, Credentials credentials, Executor executor) {
        this(node, Channels.to(address, credentials.with("")).executor(executor).build(), credentials.token());
    }

    private NodeCalls(String node, ManagedChannel channel, String token) {
        this.node = node;
        this.channel = channel;
        this.withToken = ClientInterceptors.intercept(
                channel, Credentials.NONE.with(token).bearer());
    }

    /** Calls with another token, over the same connection. */
    NodeCalls with(String token) {
        return new NodeCalls(node, channel, token);
    }

    /** The node's id. */
    String node() {
        return node;
    }

    /** Makes a call; completes exceptionally with a {@link StatusRuntimeException}. */
    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration deadline) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
        ClientCalls.asyncUnaryCall(newCall(method, options), request, new StreamObserver<R>() {
            @Override
            public void onNext(R value) {
                answer.complete(value);
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        });
        return answer;
    }

    /** Begins a call of any form. */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        if (channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff(); // the load is paced already: a node that is back is asked again at once
        }
        return withToken.newCall(method, options);
    }

    /** The instances of services as the node holds them, lapsed ones included. */
    Map<InstanceKey, Instance> held(Collection<String> services) {
        Map<InstanceKey, Instance> held = new HashMap<>();
        for (String service : services) {
            DiscoverRequest request = DiscoverRequest.newBuilder()
                    .setService(service)
                    .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                    .setRead(ReadOptions.newBuilder().setConsistency(Consistency.CONSISTENCY_LOCAL))
                    .build();
            call(DiscoveryServiceGrpc.getDiscoverMethod(), request, LOOK)
                    .join()
                    .getInstancesList()
                    .forEach(instance -> held.put(
                            InstanceKey.of(service, instance.getSpec().getKey().getInstanceId()), instance));
        }
        return held;
    }

    /** Whether a node said of a failed write that it has no effect; otherwise it may have one, now or later. */
    static boolean isSaidNotToBeApplied(Throwable failure) {
        return "not_applied".equals(detailsOf(failure).get("outcome"));
    }

    /** The reason of a failure that a node gave; its gRPC code when there is none. */
    static String reasonOf(Throwable failure) {
        return errorInfo(failure)
                .map(ErrorInfo::getReason)
                .orElseGet(() -> cause(failure) instanceof StatusRuntimeException status
                        ? status.getStatus().getCode().toString()
                        : String.valueOf(cause(failure)));
    }

    /** What a node said of a failure beside its reason; nothing when the node did not give it. */
    static Map<String, String> detailsOf(Throwable failure) {
        return errorInfo(failure).map(ErrorInfo::getMetadataMap).orElse(Map.of());
    }

    /** Whether the node itself gave this failure, and so had taken the call in. */
    static boolean isNodesAnswer(Throwable failure) {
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
