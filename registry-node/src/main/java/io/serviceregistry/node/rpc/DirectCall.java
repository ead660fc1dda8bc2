package io.serviceregistry.node.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.serviceregistry.node.connection.Reservation;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.service.InvalidFieldException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * An in-process call to a gRPC service method, made by another protocol server. Responses go to a callback instead of a network connection.
 */
final class DirectCall<Q, R> extends ServerCall<Q, R> implements SchemaCalls.Stream {
    /** Ratio of the memory that a response needs, while it exists both as a parsed message and as JSON, to its encoded size. */
    private static final int EXPANSION = 12;

    private final Reservation reservation = BudgetedCalls.reservation();
    private final MethodDescriptor<Q, R> method;
    private final @Nullable Message encoded;
    private final int maxBytes;
    private final SchemaCalls.Reader reader;
    private volatile boolean cancelled;

    volatile ServerCall.@Nullable Listener<Q> listener;

    /**
     * Creates a call that has not started yet.
     *
     * @param encoded the prototype for parsing pre-encoded responses, or null if the method returns messages of the public schema
     * @param maxBytes the maximum size of a pre-encoded response that is parsed
     */
    DirectCall(MethodDescriptor<Q, R> method, @Nullable Message encoded, int maxBytes, SchemaCalls.Reader reader) {
        this.method = method;
        this.encoded = encoded;
        this.maxBytes = maxBytes;
        this.reader = reader;
    }

    @Override
    public void request(int messages) {
        // The only request message is delivered when the call starts.
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // The registry's gRPC services send no response headers.
    }

    @Override
    public void sendMessage(R message) {
        if (message instanceof ByteString bytes && bytes.size() <= maxBytes) {
            reservation.growTo((long) EXPANSION * bytes.size());
        }
        reader.next(() -> read(message));
    }

    private Message read(R message) {
        Message as = encoded;
        if (as == null) {
            return (Message) message;
        }
        if (message instanceof ByteString bytes && bytes.size() > maxBytes) {
            throw new InvalidFieldException(
                    "limit",
                    "too many",
                    "a lower limit, and page_token for the next page: an HTTP response is limited to " + maxBytes
                            + " encoded bytes, and this one has " + bytes.size());
        }
        try (InputStream bytes = method.getResponseMarshaller().stream(message)) {
            return as.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isReady() {
        return reader.isReady();
    }

    @Override
    public void close(Status status, Metadata trailers) {
        Throwable cause = status.getCause();
        reader.end(status.isOk() ? null : cause == null ? status.asRuntimeException() : cause);
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    @Override
    public void ready() {
        ServerCall.Listener<Q> begun = listener;
        if (begun != null && !cancelled) {
            begun.onReady();
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        ServerCall.Listener<Q> begun = listener;
        if (begun != null) {
            begun.onCancel();
        }
    }
}
