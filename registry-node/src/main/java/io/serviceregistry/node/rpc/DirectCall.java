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

/** One call of a method by another door: what a service sends goes to a reader instead of a connection. */
final class DirectCall<Q, R> extends ServerCall<Q, R> implements SchemaCalls.Stream {
    /** How many times larger than its encoding a response is while it is both a message and JSON. */
    private static final int EXPANSION = 12;

    private final Reservation reservation = BudgetedCalls.reservation();
    private final MethodDescriptor<Q, R> method;
    private final @Nullable Message encoded;
    private final int maxBytes;
    private final SchemaCalls.Reader reader;
    private volatile boolean cancelled;

    volatile ServerCall.@Nullable Listener<Q> listener;

    /**
     * A call that has not begun.
     *
     * @param encoded what answers are to be read back to; null when they are messages of the public schema already
     * @param maxBytes of an answer that is read back
     */
    DirectCall(MethodDescriptor<Q, R> method, @Nullable Message encoded, int maxBytes, SchemaCalls.Reader reader) {
        this.method = method;
        this.encoded = encoded;
        this.maxBytes = maxBytes;
        this.reader = reader;
    }

    @Override
    public void request(int messages) {
        // there is one, and it is handed over at the start
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // a service of this door says nothing in headers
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
                    "fewer instances at a time, and page_token for the next: an answer by HTTP is made of " + maxBytes
                            + " bytes at most, and this one has " + bytes.size());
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
