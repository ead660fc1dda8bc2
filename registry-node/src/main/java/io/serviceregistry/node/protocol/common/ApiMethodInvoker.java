package io.serviceregistry.node.protocol.common;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.proto.v1.AcquireLockRequestOrBuilder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Invokes the methods of the public API by their Protobuf descriptors. Lets a protocol that is derived from the schema, such as REST, reuse
 * the request and response mapping of the gRPC services. Thread-safe, and never blocks.
 */
public interface ApiMethodInvoker {
    /** Returns true if requests of this type may wait for a change, so that their duration does not indicate latency. */
    static boolean mayWait(Descriptor request) {
        return request.findFieldByName("wait_millis") != null;
    }

    /** Returns true if a request of a type that {@link #mayWait} asks for an immediate response. */
    static boolean declinesToWait(Object request) {
        return request instanceof AcquireLockRequestOrBuilder acquire && acquire.getWaitMillis() == 0;
    }

    /** Returns an empty request builder for the method. */
    Message.Builder newRequest(MethodDescriptor method);

    /**
     * Calls a unary method. The future fails with an exception that {@link ApiErrors} can describe. The response stays in its compact
     * encoding until the supplier is called; the parsed message is many times larger, so call the supplier on a small thread pool to bound
     * memory use.
     *
     * @param ended completes when the caller's request has ended, which stops a long poll
     */
    CompletableFuture<Supplier<Message>> call(
            ApiCaller from,
            MemoryReservation reservation,
            MethodDescriptor method,
            Message request,
            CompletionStage<?> ended);

    /** Calls a server-streaming method. Errors are reported to the reader instead of being thrown. */
    StreamingCall open(
            ApiCaller from,
            MemoryReservation reservation,
            MethodDescriptor method,
            Message request,
            ResponseReader reader);

    /** A response that its method encoded itself. A caller may use these bytes, and so avoid parsing the whole message. */
    record EncodedResponse(ByteString bytes, Supplier<Message> parser) implements Supplier<Message> {
        @Override
        public Message get() {
            return parser.get();
        }
    }

    /** Receives the responses of a streaming call. Its methods are called by one thread at a time, and must not block. */
    interface ResponseReader {
        /**
         * Returns whether the reader can accept more messages. At most one more is sent after it returns false. The reader must call
         * {@link StreamingCall#onReady} when it becomes ready again.
         */
        boolean isReady();

        void onNext(Message message);

        /** Receives a message that stays in its compact encoding until the supplier is called. */
        default void onNext(Supplier<Message> message) {
            onNext(message.get());
        }

        /**
         * Called after the last message. The cause is null if the stream completed normally, and otherwise an exception that
         * {@link ApiErrors} can describe.
         */
        void onFinish(@Nullable Throwable cause);
    }

    /** The handle of a running streaming call. Its methods must be called by one thread at a time. */
    interface StreamingCall {
        /** Signals that the reader can accept more messages. */
        void onReady();

        /** Cancels the call. No further messages are sent to the reader. */
        void cancel();
    }
}
