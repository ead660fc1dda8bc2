package io.serviceregistry.bench.load;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A simulated client of the system under load, with at most one call in flight.
 *
 * <p>Never blocks. The completion is notified once, on any thread. Success is reported only after {@link #call} has returned or on another
 * thread, so the callback may start the next call directly.
 */
@FunctionalInterface
public interface SimulatedLoadClient {
    /** Starts one asynchronous call. */
    void call(Completion completion);

    /** Returns callers that share one asynchronous function, which starts the call that is passed to it. */
    static List<SimulatedLoadClient> copies(int count, Function<Completion, CompletableFuture<?>> start) {
        return Collections.nCopies(count, call -> call.completeWith(start.apply(call)));
    }

    /** Returns one caller that passes its calls to the given callers round-robin. */
    static SimulatedLoadClient inTurn(List<SimulatedLoadClient> callers) {
        return call -> callers.get((int) (call.number() % callers.size())).call(call);
    }

    /**
     * The call that a driver has assigned to a caller, and the callback for its result. Valid until it is completed.
     */
    interface Completion {
        /** Returns the sequence number of the call within its load, starting at 0. */
        long number();

        /** Returns the monotonic time at which the call was due. */
        long dueNanos();

        /** Reports the result of a future as one operation. */
        default void completeWith(CompletableFuture<?> result) {
            var unused = result.whenComplete((response, failure) -> {
                if (failure == null) {
                    onSuccess(1);
                } else {
                    onFailure(GrpcErrorDetailsReader.reason(failure));
                }
            });
        }

        /** Reports a lookup, which succeeds if it returned all instances of a generated service. */
        default void onLookup(int instances) {
            if (instances == InstanceNameGenerator.PER_SERVICE) {
                onSuccess(1);
            } else {
                onFailure("INSTANCES_MISSING");
            }
        }
        /**
         * Called if the call succeeded.
         *
         * @param items the number of operations in the call, such as 1 registration or 100 renewals
         */
        void onSuccess(int items);

        /**
         * Called if the call failed.
         *
         * @param reason a short name that is the same for all failures of one kind
         */
        void onFailure(String reason);
    }
}
