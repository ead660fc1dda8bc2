package io.serviceregistry.node.protocol.grpc;

import io.grpc.Context;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Derives the server-side timeout of a gRPC call from the client's deadline. */
final class CallTimeout {
    /** Timeout of a call that has no deadline. */
    static final Duration DEFAULT = Duration.ofSeconds(10);

    /** Maximum timeout of a call, which limits how long a request can occupy a queue. */
    static final Duration MAX = Duration.ofSeconds(30);

    /**
     * Time reserved for the response to travel back, so that the client receives a definite "not applied" error before its own deadline
     * expires.
     */
    private static final long RESPONSE_MARGIN_MILLIS = 100;

    private CallTimeout() {}

    /** Returns the timeout of the current gRPC call. */
    static Duration current() {
        Deadline deadline = Context.current().getDeadline();
        return deadline == null ? DEFAULT : of(deadline.timeRemaining(TimeUnit.MILLISECONDS));
    }

    /**
     * Returns the timeout for starting the current streaming call. It is capped at the default, because the client's deadline covers the
     * whole stream.
     */
    static Duration forStreamStart() {
        Duration timeout = current();
        return timeout.compareTo(DEFAULT) < 0 ? timeout : DEFAULT;
    }

    static Duration of(long remainingMillis) {
        long timeoutMillis = remainingMillis - Math.min(RESPONSE_MARGIN_MILLIS, remainingMillis / 10);
        return Duration.ofMillis(Math.max(0, Math.min(timeoutMillis, MAX.toMillis())));
    }
}
