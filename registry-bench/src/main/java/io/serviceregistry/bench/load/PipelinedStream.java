package io.serviceregistry.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional gRPC stream on which each request gets one response, in order. If the stream breaks, the pending requests fail, and the
 * next request opens a new stream. Thread-safe.
 */
public final class PipelinedStream<Q, R> {
    private final Channel channel;
    private final MethodDescriptor<Q, R> method;
    private @Nullable ActiveCall active; // guarded by this

    /** Callback for the result of one request. */
    public interface Callback<R> {
        void onResponse(R response);

        /** Called if the stream broke before the response arrived. */
        void onFailure(String reason);
    }

    /** Creates a stream that is opened by its first request. */
    public PipelinedStream(Channel channel, MethodDescriptor<Q, R> method) {
        this.channel = channel;
        this.method = method;
    }

    public void send(Q message, Callback<R> callback) {
        synchronized (this) {
            ActiveCall stream = active;
            if (stream == null) {
                stream = new ActiveCall();
                active = stream;
                stream.outbound = ClientCalls.asyncBidiStreamingCall(call(), stream);
            }
            StreamObserver<Q> outbound = stream.outbound;
            if (outbound != null && !stream.broken) {
                stream.pending.add(callback);
                outbound.onNext(message);
                return;
            }
        }
        callback.onFailure("STREAM_BROKEN");
    }

    private ClientCall<Q, R> call() {
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    /** One underlying gRPC call of the stream. Its fields are guarded by the enclosing object. */
    private final class ActiveCall implements StreamObserver<R> {
        final Queue<Callback<R>> pending = new ArrayDeque<>();

        @Nullable
        StreamObserver<Q> outbound;

        boolean broken;

        @Override
        public void onNext(R response) {
            Callback<R> callback;
            synchronized (PipelinedStream.this) {
                callback = pending.remove();
            }
            callback.onResponse(response);
        }

        @Override
        public void onError(Throwable failure) {
            failPending(FailureReasons.reason(failure));
        }

        @Override
        public void onCompleted() {
            failPending("STREAM_ENDED");
        }

        private void failPending(String reason) {
            List<Callback<R>> onFailure;
            synchronized (PipelinedStream.this) {
                broken = true;
                if (active == this) {
                    active = null;
                }
                onFailure = new ArrayList<>(pending);
                pending.clear();
            }
            onFailure.forEach(callback -> callback.onFailure(reason));
        }
    }
}
