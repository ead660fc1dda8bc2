package io.serviceregistry.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes asynchronous unary gRPC calls with a fixed deadline. */
public final class UnaryCalls {
    /** Call deadline, far above the latency of a healthy system. */
    private static final long DEADLINE_SECONDS = 30;

    private UnaryCalls() {}

    /** Starts a call. Exactly one of the two callbacks is invoked, with the response or with the failure reason. */
    public static <Q, R> void call(
            Channel channel,
            MethodDescriptor<Q, R> method,
            Q request,
            Consumer<R> onResponse,
            Consumer<String> onFailure) {
        ClientCalls.asyncUnaryCall(
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)),
                request,
                new StreamObserver<>() {
                    private @Nullable R value;

                    @Override
                    public void onNext(R response) {
                        value = response;
                    }

                    @Override
                    public void onError(Throwable failure) {
                        onFailure.accept(FailureReasons.reason(failure));
                    }

                    @Override
                    public void onCompleted() {
                        R response = value;
                        if (response == null) {
                            onFailure.accept("NO_ANSWER");
                        } else {
                            onResponse.accept(response);
                        }
                    }
                });
    }
}
