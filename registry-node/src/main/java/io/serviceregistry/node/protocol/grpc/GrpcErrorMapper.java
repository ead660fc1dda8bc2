package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;

/** Converts exceptions to gRPC statuses with an {@code ErrorInfo} detail, and a {@code RetryInfo} detail if the node requests a delay. */
public final class GrpcErrorMapper {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private GrpcErrorMapper() {}

    /**
     * Returns the gRPC error for an exception. The cause is not sent to the client; it is attached for in-process callers such as the REST
     * API.
     */
    public static StatusRuntimeException toStatus(Throwable thrown, CallKind kind) {
        ApiException error = ApiErrors.describe(thrown);
        ErrorCode code = error.code();
        ErrorInfo info = ErrorInfo.newBuilder()
                .setDomain(ErrorCode.DOMAIN)
                .setReason(code.name())
                .putAllMetadata(ApiErrors.metadata(error, kind))
                .build();
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(Status.Code.valueOf(code.status().name()).value())
                .setMessage(code + ": " + error.description())
                .addDetails(Any.pack(info));
        code.retryMillis().ifPresent(millis -> status.addDetails(Any.pack(retryInfo(millis))));
        Metadata trailers = new Metadata();
        trailers.put(DETAILS, status.build().toByteArray());
        return new StacklessStatusException(
                Status.fromCodeValue(status.getCode())
                        .withDescription(status.getMessage())
                        .withCause(thrown),
                trailers);
    }

    private static RetryInfo retryInfo(int millis) {
        return RetryInfo.newBuilder()
                .setRetryDelay(Duration.newBuilder().setSeconds(millis / 1_000).setNanos(millis % 1_000 * 1_000_000))
                .build();
    }

    /** Closes a call that has not started with the error for an exception, and returns a listener that ignores its messages. */
    static <Q> ServerCall.Listener<Q> reject(ServerCall<Q, ?> call, RuntimeException cause) {
        StatusRuntimeException error = toStatus(cause, CallKind.WRITE);
        call.close(error.getStatus(), error.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    /**
     * A status exception that skips the stack trace, which {@code StatusProto} would capture. Rejecting a call must be cheaper than serving
     * it.
     */
    private static final class StacklessStatusException extends StatusRuntimeException {
        private static final long serialVersionUID = 1L;

        StacklessStatusException(Status status, Metadata trailers) {
            super(status, trailers);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
