package io.serviceregistry.node.protocol.grpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a unary gRPC call: invokes the API operation, and sends its result or error to the client. */
public final class UnaryResponder {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryResponder.class);

    /** Default estimate of the response size of a read, such as a node status or one page of a list. */
    private static final int READ_BYTES = 16 << 10;

    private UnaryResponder() {}

    /**
     * Invokes a read operation for the current caller, reserves response memory, and sends the converted result.
     *
     * @param operation converts the request and starts the operation; may throw the operation's exceptions
     * @param toResponse converts the result, on the thread that completes the operation
     */
    public static <A, R> void read(
            StreamObserver<R> observer,
            Function<ApiCaller, CompletableFuture<A>> operation,
            Function<A, R> toResponse) {
        respond(observer, CallKind.READ, converted(operation, result -> READ_BYTES, toResponse));
    }

    /** Like {@link #read}, for a response whose size in bytes is estimated from the result. */
    public static <A, R> void readSized(
            StreamObserver<R> observer,
            Function<ApiCaller, CompletableFuture<A>> operation,
            ToLongFunction<A> estimatedBytes,
            Function<A, R> toResponse) {
        respond(observer, CallKind.READ, converted(operation, estimatedBytes, toResponse));
    }

    /** Like {@link #read}, for an operation that may change the state. */
    public static <A, R> void write(
            StreamObserver<R> observer,
            Function<ApiCaller, CompletableFuture<A>> operation,
            Function<A, R> toResponse) {
        respond(observer, CallKind.WRITE, converted(operation, result -> 0, toResponse));
    }

    /** Like {@link #write}, but also runs if the client has given up, because a renewal shows that it was alive. */
    public static <A, R> void renewal(
            StreamObserver<R> observer,
            Function<ApiCaller, CompletableFuture<A>> operation,
            Function<A, R> toResponse) {
        invoke(observer, CallKind.WRITE, converted(operation, result -> 0, toResponse));
    }

    private static <A, R> Supplier<CompletableFuture<R>> converted(
            Function<ApiCaller, CompletableFuture<A>> operation,
            ToLongFunction<A> estimatedBytes,
            Function<A, R> toResponse) {
        MemoryReservation reservation = ResponseMemoryInterceptor.reservation();
        return () -> operation
                .apply(CallerContext.current())
                .thenCompose(result ->
                        reservation.build(estimatedBytes.applyAsLong(result), () -> toResponse.apply(result)));
    }

    /** Invokes an API operation that reserves its own response memory, and sends its result. */
    public static <R> void respond(
            StreamObserver<R> observer, CallKind kind, Supplier<CompletableFuture<R>> operation) {
        // Drop a call whose client gave up while it was queued.
        if (!(observer instanceof ServerCallStreamObserver<R> call && call.isCancelled())) {
            invoke(observer, kind, operation);
        }
    }

    private static <R> void invoke(
            StreamObserver<R> observer, CallKind kind, Supplier<CompletableFuture<R>> operation) {
        if (observer instanceof ServerCallStreamObserver<R> call) {
            // With a cancel handler set, gRPC ignores a response to a cancelled call instead of throwing.
            call.setOnCancelHandler(() -> {});
        }
        CompletableFuture<R> answer;
        try {
            answer = operation.get();
        } catch (RuntimeException e) {
            observer.onError(error(e, kind));
            return;
        }
        var unused = answer.whenComplete((response, failure) -> {
            if (failure != null) {
                observer.onError(error(failure, kind));
            } else {
                send(observer, response);
            }
        });
    }

    private static <R> void send(StreamObserver<R> observer, R response) {
        try {
            observer.onNext(response);
        } catch (ResponseMemoryException e) {
            // READ even for a write, which was applied: only its response is lost
            observer.onError(error(e, CallKind.READ));
            return;
        }
        observer.onCompleted();
    }

    /** Returns the gRPC error for an exception, and logs the exception if it is unexpected. */
    public static RuntimeException error(Throwable thrown, CallKind kind) {
        reason(thrown);
        return GrpcErrorMapper.toStatus(thrown, kind);
    }

    /** Returns the error reason for an exception, and logs the exception if it is unexpected. */
    public static ErrorCode reason(Throwable thrown) {
        ErrorCode reason = ApiErrors.describe(thrown).code();
        if (reason == ErrorCode.INTERNAL) {
            LOG.error("Unexpected error in a gRPC call", ApiErrors.cause(thrown));
        }
        return reason;
    }
}
