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
import io.serviceregistry.node.door.AnswerAllowance;
import io.serviceregistry.node.door.AnswerAllowance.Claim;
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.UntakenBytes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the answers of single calls their places in the room or in the allowance of their connection, from when they are sent until their
 * calls have ended: gRPC copies a whole answer into buffers, and keeps it there until its caller takes it. Streams in which the caller goes
 * on asking are {@link StreamedAnswers}. To be added to a server as both, interceptor and tracer.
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
        if (!call.getMethodDescriptor().getType().serverSendsOneMessage()) {
            return next.startCall(call, headers);
        }
        Answering<Q, R> answering = new Answering<>(call, CALL.get());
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

    private final class Answering<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final CancellableContext context;
        private @Nullable Claim claim;
        private boolean ended;

        Answering(ServerCall<Q, R> call, CancellableContext context) {
            super(call);
            this.context = context;
        }

        /** Throws {@code TooManyAnswersException} before anything is sent. */
        @Override
        public void sendMessage(R message) {
            int bytes = bytes(message);
            if (bytes > AnswerAllowance.TINY_BYTES) {
                hold(allowanceOf(this).claim(bytes, AnswerRoom.SMALL_BYTES, room, () -> cut(context)));
            }
            super.sendMessage(message);
        }

        private void hold(Claim taken) {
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

        private int bytes(R message) {
            return message instanceof ByteString encoded
                    ? encoded.size()
                    : message instanceof MessageLite lite ? lite.getSerializedSize() : 0;
        }
    }
}
