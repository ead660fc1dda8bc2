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
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.AnswerRoom.Place;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the answers of single calls their places in the room, from when they are sent until their calls have ended: gRPC copies a whole
 * answer into buffers, and keeps it there until its caller takes it. Streams in which the caller goes on asking are
 * {@link StreamedAnswers}. To be added to a server as both, interceptor and tracer.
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
                answering.ended(Place::leave);
                super.onComplete();
            }

            /** However it was ended: the answer is there until that has left, too. */
            @Override
            public void onCancel() {
                answering.ended(answering::leaveWithReset);
                super.onCancel();
            }
        };
    }

    private static void cut(CancellableContext call) {
        call.cancel(new TimeoutException("the answer was not taken"));
    }

    private final class Answering<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final CancellableContext context;
        private @Nullable Place place;
        private boolean ended;

        Answering(ServerCall<Q, R> call, CancellableContext context) {
            super(call);
            this.context = context;
        }

        /** Throws {@code TooManyAnswersException} before anything is sent. */
        @Override
        public void sendMessage(R message) {
            int bytes = bytes(message);
            if (bytes > AnswerRoom.SMALL_BYTES) {
                hold(room.take(bytes, () -> cut(context)));
            }
            super.sendMessage(message);
        }

        private void hold(Place taken) {
            synchronized (this) {
                if (!ended) {
                    place = taken;
                    return;
                }
            }
            taken.leave(); // the caller has gone in this moment
        }

        void ended(Consumer<Place> leave) {
            Place held;
            synchronized (this) {
                ended = true;
                held = place;
            }
            if (held != null) {
                leave.accept(held);
            }
        }

        void leaveWithReset(Place held) {
            getAttributes().get(ClientConnections.UNTAKEN).reset().addListener(done -> held.leave());
        }

        private int bytes(R message) {
            return message instanceof ByteString encoded
                    ? encoded.size()
                    : message instanceof MessageLite lite ? lite.getSerializedSize() : 0;
        }
    }
}
