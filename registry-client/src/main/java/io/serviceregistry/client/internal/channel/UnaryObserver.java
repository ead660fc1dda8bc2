package io.serviceregistry.client.internal.channel;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.client.internal.call.AttemptFailure;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Completes a future with the result of a unary call, and cancels the call if the future is cancelled. */
final class UnaryObserver<R> implements StreamObserver<R> {
    final CompletableFuture<R> future = new CompletableFuture<>();
    private final StreamProgressTracer trace;
    private final UnaryOperator<Status> explainer;
    private @Nullable R value;

    UnaryObserver(ClientCall<?, R> call, StreamProgressTracer trace, UnaryOperator<Status> explainer) {
        this.trace = trace;
        this.explainer = explainer;
        CompletableFuture<?> unused = future.whenComplete((response, error) -> {
            if (future.isCancelled()) {
                call.cancel("cancelled by the client", null);
            }
        });
    }

    @Override
    public void onNext(R response) {
        value = response;
    }

    @Override
    public void onError(Throwable error) {
        future.completeExceptionally(new AttemptFailure(
                explainer.apply(Status.fromThrowable(error)), Status.trailersFromThrowable(error), trace.mayArrive()));
    }

    @Override
    public void onCompleted() {
        R response = value;
        if (response == null) {
            onError(Status.INTERNAL.withDescription("no response").asRuntimeException());
        } else {
            future.complete(response);
        }
    }
}
