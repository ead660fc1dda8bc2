package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * An in-process call to a gRPC service method, made by another protocol server. Responses go to a callback instead of a network connection.
 */
final class InProcessServerCall<Q, R> extends ServerCall<Q, R> implements ApiMethodInvoker.StreamingCall {
    /** Ratio of the memory that a response needs, while it exists both as a parsed message and as JSON, to its encoded size. */
    private static final int EXPANSION = 12;

    private final MemoryReservation reservation = ResponseMemoryInterceptor.reservation();
    private final MethodDescriptor<Q, R> method;
    private final @Nullable Message encoded;
    private final int maxBytes;
    private final ApiMethodInvoker.ResponseReader reader;
    private volatile boolean cancelled;

    volatile ServerCall.@Nullable Listener<Q> listener;

    /**
     * Creates a call that has not started yet.
     *
     * @param encoded the prototype for parsing pre-encoded responses, or null if the method returns messages of the public schema
     * @param maxBytes the maximum size of a pre-encoded response that is parsed
     */
    InProcessServerCall(
            MethodDescriptor<Q, R> method,
            @Nullable Message encoded,
            int maxBytes,
            ApiMethodInvoker.ResponseReader reader) {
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
            reader.onNext(new ApiMethodInvoker.EncodedResponse(bytes, () -> read(message)));
        } else {
            reader.onNext(() -> read(message));
        }
    }

    private Message read(R message) {
        Message as = encoded;
        if (as == null) {
            return (Message) message;
        }
        if (message instanceof ByteString bytes && bytes.size() > maxBytes) {
            throw new FieldValidationException(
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
        reader.onFinish(status.isOk() ? null : cause == null ? status.asRuntimeException() : cause);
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
    public void onReady() {
        ServerCall.Listener<Q> started = listener;
        if (started != null && !cancelled) {
            started.onReady();
        }
    }

    @Override
    public void cancel() {
        cancelled = true;
        ServerCall.Listener<Q> started = listener;
        if (started != null) {
            started.onCancel();
        }
    }
}
