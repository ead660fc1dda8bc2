package io.serviceregistry.bench.load;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.bench.load.SimulatedLoadClient.Completion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A bidirectional gRPC stream on which each request gets one response, in order. If the stream breaks, the pending requests fail, and the
 * next request opens a new stream. Thread-safe.
 */
public final class PipelinedStream<Q, R> {
    private final Channel channel;
    private final MethodDescriptor<Q, R> method;
    private @Nullable ActiveCall active; // guarded by this

    /** A request that awaits its response. */
    private record Pending<R>(Completion completion, BiConsumer<R, Completion> onResponse) {}

    /** Creates a stream that is opened by its first request. */
    public PipelinedStream(Channel channel, MethodDescriptor<Q, R> method) {
        this.channel = channel;
        this.method = method;
    }

    /** Returns a caller that sends the same request in each call. {@code onResponse} must complete the call. */
    public SimulatedLoadClient caller(Q request, BiConsumer<R, Completion> onResponse) {
        return completion -> send(request, new Pending<>(completion, onResponse));
    }

    private void send(Q message, Pending<R> callback) {
        synchronized (this) {
            ActiveCall stream = active;
            if (stream == null) {
                stream = new ActiveCall();
                active = stream;
                stream.outbound =
                        ClientCalls.asyncBidiStreamingCall(channel.newCall(method, CallOptions.DEFAULT), stream);
            }
            StreamObserver<Q> outbound = stream.outbound;
            if (outbound != null && !stream.broken) {
                stream.pending.add(callback);
                outbound.onNext(message);
                return;
            }
        }
        callback.completion().onFailure("STREAM_BROKEN");
    }

    /** One underlying gRPC call of the stream. Its fields are guarded by the enclosing object. */
    private final class ActiveCall implements StreamObserver<R> {
        final Queue<Pending<R>> pending = new ArrayDeque<>();

        @Nullable
        StreamObserver<Q> outbound;

        boolean broken;

        @Override
        public void onNext(R response) {
            Pending<R> callback;
            synchronized (PipelinedStream.this) {
                callback = pending.remove();
            }
            callback.onResponse().accept(response, callback.completion());
        }

        @Override
        public void onError(Throwable failure) {
            failPending(GrpcErrorDetailsReader.reason(failure));
        }

        @Override
        public void onCompleted() {
            failPending("STREAM_ENDED");
        }

        private void failPending(String reason) {
            List<Pending<R>> failed;
            synchronized (PipelinedStream.this) {
                broken = true;
                if (active == this) {
                    active = null;
                }
                failed = new ArrayList<>(pending);
                pending.clear();
            }
            failed.forEach(callback -> callback.completion().onFailure(reason));
        }
    }
}
