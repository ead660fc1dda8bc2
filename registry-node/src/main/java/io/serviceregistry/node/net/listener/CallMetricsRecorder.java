package io.serviceregistry.node.net.listener;

/** Records the outcome of each finished call of any protocol. Implementations must be thread-safe, and must neither block nor throw. */
public interface CallMetricsRecorder {
    String OK = "OK";

    /** The outcome of a call that the client cancelled before the response. */
    String CANCELLED = "CANCELLED";

    CallMetricsRecorder NONE = (protocol, operation) -> new OperationRecorder() {
        @Override
        public void onResponse(String outcome, long nanos) {}

        @Override
        public void onStreamClosed(String outcome) {}
    };

    /**
     * Returns the recorder for one operation of one protocol, which is the same for equal names. Frequent callers should cache it.
     *
     * @param operation an RPC method or HTTP route from a fixed set, never a value that a client can choose
     */
    OperationRecorder operation(String protocol, String operation);

    /** Records the calls of one operation. Each {@code outcome} comes from a small fixed set: {@link #OK} or the name of an error. */
    interface OperationRecorder {
        /** Records a completed call and its duration in nanoseconds. */
        void onResponse(String outcome, long nanos);

        /** Records the end of a streaming call. Its duration is not recorded, because the client decides how long it stays open. */
        void onStreamClosed(String outcome);
    }
}
