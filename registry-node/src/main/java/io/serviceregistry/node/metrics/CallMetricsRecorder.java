package io.serviceregistry.node.metrics;

import io.serviceregistry.node.api.request.ApiCaller;
import org.jspecify.annotations.Nullable;

/** Records the outcome of each finished call of any protocol. Implementations must be thread-safe, and must neither block nor throw. */
public interface CallMetricsRecorder {
    String OK = "OK";

    /** The outcome of a call that the client cancelled before the response. */
    String CANCELLED = "CANCELLED";

    /** The header of W3C Trace Context. */
    String TRACEPARENT = "traceparent";

    CallMetricsRecorder NONE = (protocol, operation) -> new OperationRecorder() {
        @Override
        public void onResponse(ApiCaller caller, String outcome, long nanos, @Nullable String traceparent) {}

        @Override
        public void onStreamClosed(ApiCaller caller, String outcome) {}
    };

    /**
     * Returns the recorder for one operation of one protocol, which is the same for equal names. Frequent callers should cache it.
     *
     * @param operation an RPC method or HTTP route from a fixed set, never a value that a client can choose
     */
    OperationRecorder operation(String protocol, String operation);

    /** Records the calls of one operation. Each {@code outcome} comes from a small fixed set: {@link #OK} or the name of an error. */
    interface OperationRecorder {
        /** Records a completed call and its duration in nanoseconds. {@code traceparent} is the header as the client sent it. */
        void onResponse(ApiCaller caller, String outcome, long nanos, @Nullable String traceparent);

        /** Records the end of a streaming call. Its duration is not recorded, because the client decides how long it stays open. */
        void onStreamClosed(ApiCaller caller, String outcome);

        /** Records a message of a client stream other than the first, which counts when the stream ends. */
        default void onStreamMessage(ApiCaller caller) {}
    }
}
