package io.serviceregistry.node.rpc;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.connection.ResponseBudgetException;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a unary gRPC call: invokes the API operation, and sends its result or error to the client. */
final class UnaryCall {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);

    /** Default estimate of the response size of a read, such as a node status or one page of a list. */
    private static final int READ_BYTES = 16 << 10;

    private UnaryCall() {}

    /**
     * Invokes an API operation, reserves response memory, and sends the converted result.
     *
     * @param mapInAndCall converts the request and starts the operation; may throw the operation's exceptions
     * @param mapOut converts the result, on the thread that completes the operation
     */
    static <A, R> void answer(
            StreamObserver<R> observer, Kind kind, Supplier<CompletableFuture<A>> mapInAndCall, Function<A, R> mapOut) {
        Reservation reservation = BudgetedCalls.reservation();
        long estimate = kind == Kind.READ ? READ_BYTES : 0;
        respond(
                observer,
                kind,
                () -> mapInAndCall
                        .get()
                        .thenCompose(result -> reservation.build(estimate, () -> mapOut.apply(result))));
    }

    /** Invokes an API operation that reserves its own response memory, and sends its result. */
    static <R> void respond(StreamObserver<R> observer, Kind kind, Supplier<CompletableFuture<R>> mapInAndCall) {
        if (observer instanceof ServerCallStreamObserver<R> call) {
            // With a cancel handler set, gRPC ignores a response to a cancelled call instead of throwing.
            call.setOnCancelHandler(() -> {});
        }
        CompletableFuture<R> answer;
        try {
            answer = mapInAndCall.get();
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
        } catch (ResponseBudgetException e) {
            // READ even for a write, which was applied: only its response is lost
            observer.onError(error(e, Kind.READ));
            return;
        }
        observer.onCompleted();
    }

    /** Returns the gRPC error for an exception, and logs the exception if it is unexpected. */
    static RuntimeException error(Throwable thrown, Kind kind) {
        reason(thrown);
        return StatusMapper.toStatus(thrown, kind);
    }

    /** Returns the error reason for an exception, and logs the exception if it is unexpected. */
    static ErrorReason reason(Throwable thrown) {
        ErrorReason reason = Failures.describe(thrown).reason();
        if (reason == ErrorReason.ERROR_REASON_INTERNAL) {
            LOG.error("Unexpected error in a gRPC call", Failures.cause(thrown));
        }
        return reason;
    }
}
