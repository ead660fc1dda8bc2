package io.serviceregistry.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.load.SimulatedLoadClient.Completion;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes asynchronous unary gRPC calls. */
public final class UnaryCalls {
    /** The default deadline, far above the latency of a healthy system. */
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private UnaryCalls() {}

    /**
     * Starts a call of a load. Passes its response to {@code onResponse}, or reports its failure to {@code completion}.
     */
    public static <Q, R> void call(
            Channel channel, MethodDescriptor<Q, R> method, Q request, Completion completion, Consumer<R> onResponse) {
        Consumer<Throwable> onFailure = failure -> completion.onFailure(GrpcErrorDetailsReader.reason(failure));
        call(newCall(channel, method), request, onResponse, onFailure);
    }

    public static <Q, R> CompletableFuture<R> start(Channel channel, MethodDescriptor<Q, R> method, Q request) {
        return start(newCall(channel, method), request);
    }

    /** Starts a call. On failure, the future completes with a {@link StatusRuntimeException}. */
    public static <Q, R> CompletableFuture<R> start(ClientCall<Q, R> call, Q request) {
        CompletableFuture<R> response = new CompletableFuture<>();
        call(call, request, response::complete, response::completeExceptionally);
        return response;
    }

    private static <Q, R> ClientCall<Q, R> newCall(Channel channel, MethodDescriptor<Q, R> method) {
        return channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(DEADLINE));
    }

    private static <Q, R> void call(
            ClientCall<Q, R> call, Q request, Consumer<R> onResponse, Consumer<Throwable> onFailure) {
        ClientCalls.asyncUnaryCall(call, request, new StreamObserver<>() {
            private @Nullable R value;

            @Override
            public void onNext(R response) {
                value = response;
            }

            @Override
            public void onError(Throwable failure) {
                onFailure.accept(failure);
            }

            @Override
            public void onCompleted() {
                if (value == null) {
                    onError(Status.INTERNAL.withDescription("no response").asRuntimeException());
                } else {
                    onResponse.accept(value);
                }
            }
        });
    }
}
