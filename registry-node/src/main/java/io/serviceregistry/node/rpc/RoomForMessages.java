package io.serviceregistry.node.rpc;

import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.serviceregistry.node.connection.Seat;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts whole messages in the room of unfinished requests from when gRPC has read them until the thread of their call has parsed them.
 * Flow control has let go of them by then, and each stream of renewals asks for 64: while the threads are behind, it could leave 64 MiB in
 * their queue. A call whose messages find no room is cut.
 *
 * <p>To be added to a server as both, interceptor and tracer; as tracer after {@link BudgetedCalls}.
 */
final class RoomForMessages extends ServerStreamTracer.Factory implements ServerInterceptor {
    /** So much of a call needs no room, and ordinary renewals go on while others have filled it. */
    private static final int OWN_BYTES = 32 << 10;

    /** gRPC makes the inflater of a compressed message before the message waits, and zlib takes this beside the heap. */
    private static final int INFLATER_BYTES = 8 << 10;

    private static final Context.Key<Waiting> WAITING = Context.key("waiting");

    /** Returns the bytes that this thread's call has received so far. A message counts before it is parsed. */
    static LongSupplier receivedBytes() {
        Waiting waiting = WAITING.get();
        return () -> waiting.receivedBytes;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new Waiting();
    }

    @Override
    public <Q, R> Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Waiting waiting = WAITING.get();
        waiting.begin(Objects.requireNonNull(call.getAttributes().get(ClientConnections.SEAT)));
        Listener<Q> listener;
        try {
            listener = next.startCall(call, headers);
        } catch (RuntimeException e) {
            waiting.end(); // no listener hears of the end
            throw e;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q message) {
                waiting.parsed();
                super.onMessage(message);
            }

            @Override
            public void onComplete() {
                waiting.end();
                super.onComplete();
            }

            /** Comes in the queue behind the messages, so they count for as long as they are there. */
            @Override
            public void onCancel() {
                waiting.end();
                super.onCancel();
            }
        };
    }

    /** The messages of one call. They come on the thread of the connection, and go on that of the call. */
    private static final class Waiting extends ServerStreamTracer {
        private final Queue<Long> sizes = new ArrayDeque<>(1);
        private volatile @Nullable CancellableContext call;

        /** From the beginning of the call to its end. */
        private @Nullable Seat seat;

        private long bytes;

        /** Written only by the thread of the connection. */
        private volatile long receivedBytes;

        @Override
        public Context filterContext(Context context) {
            call = BudgetedCalls.CALL.get(context);
            return context.withValue(WAITING, this);
        }

        /** gRPC does not know the inflated size of a compressed message yet, and says -1. */
        @Override
        public void inboundMessageRead(int number, long wireBytes, long inflatedBytes) {
            long before = receivedBytes;
            receivedBytes = before + wireBytes;
            if (!fits(wireBytes + (inflatedBytes < 0 ? INFLATER_BYTES : 0))) {
                Objects.requireNonNull(call).cancel(new TimeoutException("no room for the request"));
            }
        }

        synchronized void begin(Seat of) {
            seat = of;
        }

        synchronized void parsed() {
            Long size = sizes.poll();
            if (size != null) {
                release(size);
            }
        }

        synchronized void end() {
            release(bytes);
            sizes.clear();
            seat = null;
        }

        private synchronized boolean fits(long size) {
            if (seat == null) {
                return true;
            }
            long before = held();
            sizes.add(size);
            bytes += size;
            return held() == before || seat.hold(held() - before);
        }

        private void release(long size) {
            long before = held();
            bytes -= size;
            if (seat != null) {
                seat.release(before - held());
            }
        }

        private long held() {
            return Math.max(0, bytes - OWN_BYTES);
        }
    }
}
