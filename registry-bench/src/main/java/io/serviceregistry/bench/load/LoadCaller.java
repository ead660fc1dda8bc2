package io.serviceregistry.bench.load;

/**
 * A simulated client of the system under load, with at most one call in flight.
 *
 * <p>Never blocks. The completion is notified once, on any thread. Success is reported only after {@link #call} has returned or on another
 * thread, so the callback may start the next call directly.
 */
@FunctionalInterface
public interface LoadCaller {
    /** Starts one asynchronous call. */
    void call(Completion completion);

    /** Callback for the result of a call. */
    interface Completion {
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
