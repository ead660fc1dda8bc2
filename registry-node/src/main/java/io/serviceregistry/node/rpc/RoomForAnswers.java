package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCall.Listener;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.serviceregistry.node.door.AnswerAllowance;
import io.serviceregistry.node.door.AnswerAllowance.Claim;
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.TooManyAnswersException;
import io.serviceregistry.node.door.UntakenBytes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the answers of single calls their places in the room or in the allowance of their connection, from when they are sent until their
 * calls have ended: gRPC copies a whole answer into buffers, and keeps it there until its caller takes it. Streams in which the caller goes
 * on asking are {@link StreamedAnswers}. A watch sends only what its caller takes, and counts here once it is given up: its error waits
 * behind what was not taken, while another watch has its place. To be added to a server as both, interceptor and tracer.
 */
final class RoomForAnswers extends ServerStreamTracer.Factory implements ServerInterceptor {
    /** What a call is ended by: the server resets the stream of one whose context has run out of time, and of no other. */
    static final Context.Key<CancellableContext> CALL = Context.key("call");

    private final AnswerRoom room;

    RoomForAnswers(AnswerRoom room) {
        this.room = room;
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
        if (call.getMethodDescriptor().getType() == MethodType.BIDI_STREAMING) {
            CancellableContext context = CALL.get();
            StreamedAnswers<Q, R> stream = new StreamedAnswers<>(call, room, () -> cut(context));
            return stream.around(next.startCall(stream, headers));
        }
        Holding<Q, R> answering = call.getMethodDescriptor().getType().serverSendsOneMessage()
                ? new Answering<>(call, CALL.get())
                : new Streaming<>(call, CALL.get());
        return new SimpleForwardingServerCallListener<>(next.startCall(answering, headers)) {
            @Override
            public void onComplete() {
                answering.ended(Claim::leave);
                super.onComplete();
            }

            /** However it was ended: the answer is there until that has left, too. */
            @Override
            public void onCancel() {
                answering.ended(held -> leaveWithReset(call, List.of(held)));
                super.onCancel();
            }
        };
    }

    static AnswerAllowance allowanceOf(ServerCall<?, ?> call) {
        return Objects.requireNonNull(call.getAttributes().get(ClientConnections.ALLOWANCE));
    }

    /**
     * The answers of a cancelled call are there until its reset has left. Only a place is a reason to hurry: for its own allowance a client
     * on a slow line does not lose his connection.
     */
    static void leaveWithReset(ServerCall<?, ?> call, List<Claim> held) {
        UntakenBytes untaken = Objects.requireNonNull(call.getAttributes().get(ClientConnections.UNTAKEN));
        (held.stream().anyMatch(Claim::isInRoom) ? untaken.reset() : untaken.behind())
                .addListener(done -> held.forEach(Claim::leave));
    }

    private static void cut(CancellableContext call) {
        call.cancel(new TimeoutException("the answer was not taken"));
    }

    private static int bytes(Object message) {
        return message instanceof ByteString encoded
                ? encoded.size()
                : message instanceof MessageLite lite ? lite.getSerializedSize() : 0;
    }

    private final class Answering<Q, R> extends Holding<Q, R> {
        Answering(ServerCall<Q, R> call, CancellableContext context) {
            super(call, context);
        }

        /** Throws {@code TooManyAnswersException} before anything is sent. */
        @Override
        public void sendMessage(R message) {
            int bytes = bytes(message);
            if (bytes > AnswerAllowance.TINY_BYTES) {
                hold(bytes);
            }
            super.sendMessage(message);
        }
    }

    private final class Streaming<Q, R> extends Holding<Q, R> {
        /** What waits before the last message of a stream that is not ready, at most: gRPC's default threshold. */
        private static final int BEFORE_LAST_BYTES = 32 << 10;

        private volatile int lastBytes;

        Streaming(ServerCall<Q, R> call, CancellableContext context) {
            super(call, context);
        }

        @Override
        public void sendMessage(R message) {
            lastBytes = bytes(message);
            super.sendMessage(message);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!status.isOk() && lastBytes > 0 && !isCancelled() && !isReady()) {
                try {
                    hold(BEFORE_LAST_BYTES + lastBytes);
                } catch (TooManyAnswersException e) {
                    cut(context);
                }
            }
            super.close(status, trailers);
        }
    }

    /** A call that makes one claim at most, and has it until it has ended. */
    private abstract class Holding<Q, R> extends SimpleForwardingServerCall<Q, R> {
        final CancellableContext context;
        private @Nullable Claim claim;
        private boolean ended;

        Holding(ServerCall<Q, R> call, CancellableContext context) {
            super(call);
            this.context = context;
        }

        void hold(int bytes) {
            Claim taken = allowanceOf(this).claim(bytes, AnswerRoom.SMALL_BYTES, room, () -> cut(context));
            synchronized (this) {
                if (!ended) {
                    claim = taken;
                    return;
                }
            }
            leaveWithReset(this, List.of(taken)); // the call is cancelled, and the answer waits behind its reset
        }

        void ended(Consumer<Claim> leave) {
            Claim held;
            synchronized (this) {
                ended = true;
                held = claim;
            }
            if (held != null) {
                leave.accept(held);
            }
        }
    }
}
