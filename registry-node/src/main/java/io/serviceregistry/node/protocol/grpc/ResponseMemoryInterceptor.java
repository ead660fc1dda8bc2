package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryException;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.StalledReaderWatchdog;
import io.serviceregistry.node.protocol.common.ApiErrors;
import java.util.Objects;
import java.util.concurrent.TimeoutException;

/**
 * Gives each gRPC call a {@link MemoryReservation} of response memory, and counts its messages against it until the client has read them, because
 * gRPC copies each whole message into its buffers. Must be added to the server both as an interceptor and as a stream tracer factory.
 */
public final class ResponseMemoryInterceptor extends ServerStreamTracer.Factory implements ServerInterceptor {
    /**
     * Context key of the handle that cancels the current call. The gRPC server resets a stream only if its context is cancelled with a
     * {@code TimeoutException}.
     */
    static final Context.Key<CancellableContext> CALL = Context.key("call");

    static final Context.Key<MemoryReservation> RESERVATION = Context.key("reservation");

    /**
     * A stream is ready for more messages while it has fewer unread bytes than this, and those bytes are not counted as response memory.
     * gRPC's default is 32 KiB per stream.
     */
    private static final int READY_BYTES = 2 << 10;

    /** Heap bytes counted for each open gRPC call, as measured for an open watch. */
    private static final int CALL_BYTES = 3 << 10;

    private static final String HEALTH_CHECK = HealthGrpc.getCheckMethod().getFullMethodName();

    private final ResponseMemoryPool budget;

    ResponseMemoryInterceptor(ResponseMemoryPool budget) {
        this.budget = budget;
    }

    /** Returns the response memory reservation of the current gRPC call. */
    public static MemoryReservation reservation() {
        return Objects.requireNonNull(RESERVATION.get());
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        return new ServerStreamTracer() {
            @Override
            public Context filterContext(Context context) {
                CancellableContext call = context.withCancellation();
                return call.withValue(CALL, call);
            }
        };
    }

    @Override
    public <Q, R> Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        CancellableContext context = CALL.get();
        StalledReaderWatchdog connection =
                Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.READ_WATCHDOG));
        Runnable disconnect = () -> {
            context.cancel(new TimeoutException("the response was not read"));
            var unused = connection.flushReset();
        };
        String method = call.getMethodDescriptor().getFullMethodName();
        MemoryReservation reservation;
        try {
            reservation = budget.admit(
                    Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.SLOT)),
                    CALL_BYTES,
                    CallExecutorSelector.isRenewal(method) || method.equals(HEALTH_CHECK),
                    disconnect);
        } catch (ResponseMemoryException e) {
            StatusRuntimeException full = GrpcErrorMapper.toStatus(e, ApiErrors.CallKind.WRITE);
            call.close(full.getStatus(), full.getTrailers());
            return new Listener<>() {};
        }
        AccountedCall<Q, R> charged = new AccountedCall<>(call, reservation, disconnect);
        Context withReservation = Context.current().withValue(RESERVATION, reservation);
        Listener<Q> listener;
        try {
            listener = Contexts.interceptCall(withReservation, charged, headers, next);
        } catch (RuntimeException e) {
            reservation.close();
            throw e;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onReady() {
                charged.releaseIfRead();
                super.onReady();
            }

            @Override
            public void onComplete() {
                reservation.close();
                super.onComplete();
            }

            /** The data of a cancelled call stays in memory until its stream reset has been written. */
            @Override
            public void onCancel() {
                connection.flushPending().addListener(written -> reservation.close());
                super.onCancel();
            }
        };
    }

    private static final class AccountedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final MemoryReservation reservation;
        private final Runnable disconnect;
        private final boolean streaming;
        private boolean overLimit;

        AccountedCall(ServerCall<Q, R> call, MemoryReservation reservation, Runnable disconnect) {
            super(call);
            this.reservation = reservation;
            this.disconnect = disconnect;
            this.streaming = !call.getMethodDescriptor().getType().serverSendsOneMessage();
            if (streaming) {
                call.setOnReadyThreshold(READY_BYTES);
            }
        }

        /**
         * Counts the message as response memory and sends it. If memory is exhausted, a unary call throws {@link ResponseMemoryException},
         * and a stream is reset, because an error status would be queued behind its unread messages.
         */
        @Override
        public synchronized void sendMessage(R message) {
            int bytes = message instanceof ByteString encoded
                    ? encoded.size()
                    : ((MessageLite) message).getSerializedSize();
            if (!streaming) {
                reservation.charge(bytes);
                super.sendMessage(message);
            } else if (!overLimit) {
                try {
                    reservation.charge(isReady() ? bytes : bytes + ResponseMemoryPool.UNCOUNTED_BYTES);
                    super.sendMessage(message);
                    releaseIfRead(); // onReady is not called if the stream stays ready
                } catch (ResponseMemoryException e) {
                    overLimit = true;
                    disconnect.run();
                }
            }
        }

        synchronized void releaseIfRead() {
            if (streaming && isReady()) {
                reservation.onDrained();
            }
        }
    }
}
