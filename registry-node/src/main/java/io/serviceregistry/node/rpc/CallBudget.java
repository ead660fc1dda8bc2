package io.serviceregistry.node.rpc;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Derives the server-side timeout of a gRPC call from the client's deadline. */
final class CallBudget {
    /** Timeout of a call that has no deadline. */
    static final Duration DEFAULT = Duration.ofSeconds(10);

    /** Maximum timeout of a call, which limits how long a request can occupy a queue. */
    static final Duration MAX = Duration.ofSeconds(30);

    /**
     * Time reserved for the response to travel back, so that the client receives a definite "not applied" error before its own deadline
     * expires.
     */
    private static final long WAY_BACK_MILLIS = 100;

    private CallBudget() {}

    /** Returns the timeout of the current gRPC call. */
    static Duration current() {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null ? DEFAULT : of(deadline.timeRemaining(TimeUnit.MILLISECONDS));
    }

    /**
     * Returns the timeout for starting the current streaming call. It is capped at the default, because the client's deadline covers the
     * whole stream.
     */
    static Duration start() {
        Duration budget = current();
        return budget.compareTo(DEFAULT) < 0 ? budget : DEFAULT;
    }

    static Duration of(long remainingMillis) {
        long budgetMillis = remainingMillis - Math.min(WAY_BACK_MILLIS, remainingMillis / 10);
        return Duration.ofMillis(Math.max(0, Math.min(budgetMillis, MAX.toMillis())));
    }
}
