package io.serviceregistry.node.replica.source;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The voter's end of a call from a replica, for one thread. */
final class RecordingReplicaCall<R> extends ServerCallStreamObserver<R> {
    final List<R> messages = new ArrayList<>();

    /** The status with which the voter has closed the call, or null if it has not. */
    @Nullable
    Status status;

    private final Predicate<R> cancelsAfter;
    private boolean cancelled;

    RecordingReplicaCall() {
        this(message -> false);
    }

    RecordingReplicaCall(Predicate<R> cancelsAfter) {
        this.cancelsAfter = cancelsAfter;
    }

    void cancel() {
        cancelled = true;
    }

    @Override
    public void onNext(R message) {
        messages.add(message);
        cancelled = cancelsAfter.test(message);
    }

    @Override
    public void onError(Throwable failure) {
        status = Status.fromThrowable(failure);
    }

    @Override
    public void onCompleted() {
        status = Status.OK;
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public boolean isReady() {
        return !cancelled;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {}

    @Override
    public void setOnReadyHandler(Runnable handler) {}

    @Override
    public void setCompression(String compression) {}

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void request(int count) {}
}
