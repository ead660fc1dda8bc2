package io.serviceregistry.node.protocol.grpc.service;

import io.grpc.stub.ServerCallStreamObserver;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A fake server-side gRPC call that records everything sent to it. The test controls whether it is ready. */
final class RecordingServerCall<R> extends ServerCallStreamObserver<R> {
    final List<R> responses = new ArrayList<>();
    int requested;
    volatile boolean ready = true;
    boolean cancelled;
    boolean completed;

    @Nullable
    Throwable error;

    Runnable onReady = () -> {};
    Runnable onCancel = () -> {};
    Runnable onClose = () -> {};

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void setOnCancelHandler(Runnable handler) {
        onCancel = handler;
    }

    @Override
    public void setOnCloseHandler(Runnable handler) {
        onClose = handler;
    }

    @Override
    public void setCompression(String compression) {}

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void setOnReadyHandler(Runnable handler) {
        onReady = handler;
    }

    @Override
    public void request(int count) {
        requested += count;
    }

    @Override
    public void setMessageCompression(boolean enable) {}

    @Override
    public void disableAutoInboundFlowControl() {}

    @Override
    public void disableAutoRequest() {}

    @Override
    public void onNext(R response) {
        responses.add(response);
    }

    @Override
    public void onError(Throwable failure) {
        error = failure;
    }

    @Override
    public void onCompleted() {
        completed = true;
    }
}
