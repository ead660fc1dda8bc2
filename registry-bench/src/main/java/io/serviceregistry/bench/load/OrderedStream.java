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
public final class OrderedStream<Q, R> {
    private final Channel channel;
    private final MethodDescriptor<Q, R> method;
    private @Nullable Opened opened; // guarded by this

    /** Callback for the result of one request. */
    public interface Reply<R> {
        void answered(R answer);

        /** Called if the stream broke before the response arrived. */
        void failed(String reason);
    }

    /** Creates a stream that is opened by its first request. */
    public OrderedStream(Channel channel, MethodDescriptor<Q, R> method) {
        this.channel = channel;
        this.method = method;
    }

    public void send(Q message, Reply<R> reply) {
        synchronized (this) {
            Opened stream = opened;
            if (stream == null) {
                stream = new Opened();
                opened = stream;
                stream.outbound = ClientCalls.asyncBidiStreamingCall(call(), stream);
            }
            StreamObserver<Q> outbound = stream.outbound;
            if (outbound != null && !stream.broken) {
                stream.waiting.add(reply);
                outbound.onNext(message);
                return;
            }
        }
        reply.failed("STREAM_BROKEN");
    }

    private ClientCall<Q, R> call() {
        return channel.newCall(method, CallOptions.DEFAULT);
    }

    /** One underlying gRPC call of the stream. Its fields are guarded by the enclosing object. */
    private final class Opened implements StreamObserver<R> {
        final Queue<Reply<R>> waiting = new ArrayDeque<>();

        @Nullable
        StreamObserver<Q> outbound;

        boolean broken;

        @Override
        public void onNext(R answer) {
            Reply<R> reply;
            synchronized (OrderedStream.this) {
                reply = waiting.remove();
            }
            reply.answered(answer);
        }

        @Override
        public void onError(Throwable failure) {
            end(Failures.reason(failure));
        }

        @Override
        public void onCompleted() {
            end("STREAM_ENDED");
        }

        private void end(String reason) {
            List<Reply<R>> failed;
            synchronized (OrderedStream.this) {
                broken = true;
                if (opened == this) {
                    opened = null;
                }
                failed = new ArrayList<>(waiting);
                waiting.clear();
            }
            failed.forEach(reply -> reply.failed(reason));
        }
    }
}
