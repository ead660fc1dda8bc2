package io.serviceregistry.node.protocol.grpc;

import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts complete gRPC request messages against the request memory limit, from when gRPC has read them until the call's thread has parsed
 * them. Flow control no longer covers them, and each renewal stream requests 64 messages, so one stream could queue 64 MiB while the
 * threads are busy. A call that exceeds the limit is cancelled.
 *
 * <p>Must be added to the server both as an interceptor and as a stream tracer factory, the latter after {@link ResponseMemoryInterceptor}.
 */
final class RequestMemoryInterceptor extends ServerStreamTracer.Factory implements ServerInterceptor {
    /**
     * Queued bytes per call that are exempt from the request memory limit, so that ordinary renewals continue if other calls have exhausted
     * it.
     */
    private static final int EXEMPT_BYTES = 32 << 10;

    /** Native memory that zlib uses for each queued compressed message, because gRPC creates the inflater before it queues the message. */
    private static final int INFLATER_BYTES = 8 << 10;

    private static final Context.Key<QueuedMessages> QUEUED = Context.key("waiting");

    /** Returns a supplier of the number of bytes that the current call has received so far. A message is counted before it is parsed. */
    static LongSupplier receivedBytes() {
        QueuedMessages queued = QUEUED.get();
        return () -> queued.receivedBytes;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new QueuedMessages();
    }

    @Override
    public <Q, R> Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        QueuedMessages queued = QUEUED.get();
        queued.start(Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.SLOT)));
        Listener<Q> listener;
        try {
            listener = next.startCall(call, headers);
        } catch (RuntimeException e) {
            queued.finish(); // there is no listener to release the memory
            throw e;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                queued.onParsed();
                super.onMessage(message);
            }

            @Override
            public void onComplete() {
                queued.finish();
                super.onComplete();
            }

            /** gRPC queues this callback behind the messages, so they stay counted for as long as they are queued. */
            @Override
            public void onCancel() {
                queued.finish();
                super.onCancel();
            }
        };
    }

    /** The queued request messages of one call. The event loop adds them, and the call's thread removes them. */
    private static final class QueuedMessages extends ServerStreamTracer {
        private final Queue<Long> sizes = new ArrayDeque<>(1);
        private volatile @Nullable CancellableContext call;

        /** The connection slot of the call, or null before the call starts and after it finishes. */
        private @Nullable ConnectionSlot slot;

        private long bytes;

        /** Total request bytes of the call. Written only by the event loop of the connection. */
        private volatile long receivedBytes;

        @Override
        public Context filterContext(Context context) {
            call = ResponseMemoryInterceptor.CALL.get(context);
            return context.withValue(QUEUED, this);
        }

        /** Counts a received message. For a compressed message, gRPC passes -1 as the inflated size. */
        @Override
        public void inboundMessageRead(int number, long wireBytes, long inflatedBytes) {
            long before = receivedBytes;
            receivedBytes = before + wireBytes;
            if (!tryAdd(wireBytes + (inflatedBytes < 0 ? INFLATER_BYTES : 0))) {
                Objects.requireNonNull(call).cancel(new TimeoutException("request memory limit exceeded"));
            }
        }

        synchronized void start(ConnectionSlot of) {
            slot = of;
        }

        synchronized void onParsed() {
            Long size = sizes.poll();
            if (size != null) {
                release(size);
            }
        }

        synchronized void finish() {
            release(bytes);
            sizes.clear();
            slot = null;
        }

        private synchronized boolean tryAdd(long size) {
            if (slot == null) {
                return true;
            }
            long before = countedBytes();
            sizes.add(size);
            bytes += size;
            return countedBytes() == before || slot.reserve(countedBytes() - before);
        }

        private void release(long size) {
            long before = countedBytes();
            bytes -= size;
            if (slot != null) {
                slot.release(before - countedBytes());
            }
        }

        private long countedBytes() {
            return Math.max(0, bytes - EXEMPT_BYTES);
        }
    }
}
