package io.serviceregistry.node.raft;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.util.CodeInjectionForTesting;

/**
 * Pauses a member's thread between the term check of an entry and its append to the log. Identifies the member's threads by intercepting
 * its calls, so it works only because Ratis appends on the thread of the call.
 */
final class LogAppendPauser implements ServerInterceptor, AutoCloseable {
    /** Ratis' injection point just before a record becomes visible. Copied from {@code LogSegment}, which is not public. */
    private static final String APPEND_RECORD = "LogSegment.append";

    private final ThreadLocal<Boolean> ofThisMember = ThreadLocal.withInitial(() -> false);
    private final ThreadPausePoint pause = new ThreadPausePoint();

    LogAppendPauser() {
        CodeInjectionForTesting.put(
                APPEND_RECORD, (segment, termIndex, more) -> ofThisMember.get() && pause.pauseIfArmed());
    }

    /** Pauses the member's next append. */
    void arm() {
        pause.arm();
    }

    boolean isReached() {
        return pause.isReached();
    }

    void resume() {
        pause.resume();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q message) {
                ofThisMember.set(true);
                try {
                    super.onMessage(message);
                } finally {
                    ofThisMember.set(false);
                }
            }
        };
    }

    @Override
    public void close() {
        CodeInjectionForTesting.remove(APPEND_RECORD);
        pause.resume();
    }
}
