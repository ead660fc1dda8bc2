package io.serviceregistry.node.door;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.service.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The methods of the public schema, called by their descriptors: for a door that is derived from the schema, so that requests and
 * answers are mapped in one place whichever door they take. Each is told who calls it. Thread-safe, never blocks.
 */
public interface SchemaCalls {
    /** An empty request of a method. */
    Message.Builder request(MethodDescriptor method);

    /**
     * Calls a method that answers once; completes exceptionally with what {@link Failures} describes. An answer is small until it is asked
     * for as a message, which takes many times as much: whoever does that on a few threads has few of them at a time.
     */
    CompletableFuture<Supplier<Message>> call(
            Caller from, Reservation reservation, MethodDescriptor method, Message request);

    /** Calls a method that answers with a stream. What it throws, and what ends it, is told to the reader. */
    Stream open(Caller from, Reservation reservation, MethodDescriptor method, Message request, Reader reader);

    /** The way from a stream to who reads it. Called by one thread at a time; must not block. */
    interface Reader {
        /** True when it can take more; at most one message is sent beyond. When it turns true again, {@link Stream#ready} is called. */
        boolean isReady();

        void next(Message message);

        /** The same, of a message that is small until it is asked for. */
        default void next(Supplier<Message> message) {
            next(message.get());
        }

        /** Nothing more will be sent; null when the stream is complete, else what {@link Failures} describes. */
        void end(@Nullable Throwable cause);
    }

    /** A stream under way. Its methods are called by one thread at a time. */
    interface Stream {
        /** The reader can take more. */
        void ready();

        /** The reader is gone; nothing is sent any more. */
        void cancel();
    }
}
