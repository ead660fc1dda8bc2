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

/** Answers a call with one response: the frame of every method that is not a stream. */
final class UnaryCall {
    private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);

    /** The estimate for a read without one of its own: a status, or a page of a list. */
    private static final int READ_BYTES = 16 << 10;

    private UnaryCall() {}

    /**
     * Calls a use case and sends what it came to.
     *
     * @param mapInAndCall may throw what the use case throws
     * @param mapOut runs on the thread that completes the use case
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

    /** The same for a method that reserves the memory for its response itself. */
    static <R> void respond(StreamObserver<R> observer, Kind kind, Supplier<CompletableFuture<R>> mapInAndCall) {
        if (observer instanceof ServerCallStreamObserver<R> call) {
            // With a handler, answering a caller that is gone is silent instead of an exception.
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
            observer.onError(error(e, Kind.READ)); // of a write too: it is done, and only its answer is missing
            return;
        }
        observer.onCompleted();
    }

    /** The error of a call; what nobody expected is logged. */
    static RuntimeException error(Throwable thrown, Kind kind) {
        reason(thrown);
        return StatusMapper.toStatus(thrown, kind);
    }

    /** The reason of an error; what nobody expected is logged. */
    static ErrorReason reason(Throwable thrown) {
        ErrorReason reason = Failures.describe(thrown).reason();
        if (reason == ErrorReason.ERROR_REASON_INTERNAL) {
            LOG.error("A call failed in a way that nobody expected", Failures.cause(thrown));
        }
        return reason;
    }
}
