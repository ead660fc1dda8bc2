package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ApiErrors.ErrorDetails;
import io.serviceregistry.node.protocol.common.ApiErrors.StatusMapping;

/** Converts exceptions to gRPC statuses with an {@code ErrorInfo} detail, and a {@code RetryInfo} detail if a later retry may succeed. */
public final class GrpcErrorMapper {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private GrpcErrorMapper() {}

    /**
     * Returns the gRPC error for an exception. The cause is not sent to the client; it is attached for in-process callers such as the REST
     * API.
     */
    public static StatusRuntimeException toStatus(Throwable thrown, CallKind kind) {
        ErrorDetails failure = ApiErrors.describe(thrown);
        StatusMapping mapping = ApiErrors.statusMapping(failure.reason());
        ErrorInfo.Builder info = ErrorInfo.newBuilder()
                .setDomain(ApiErrors.DOMAIN)
                .setReason(ApiErrors.name(failure.reason()))
                .putAllMetadata(failure.metadata());
        if (kind == CallKind.WRITE) {
            info.putMetadata(
                    ApiErrors.OUTCOME, mapping.indeterminate() ? ApiErrors.INDETERMINATE : ApiErrors.NOT_APPLIED);
        }
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(mapping.code().getNumber())
                .setMessage(ApiErrors.name(failure.reason()) + ": " + failure.message())
                .addDetails(Any.pack(info.build()));
        if (mapping.retryMillis() != ApiErrors.NO_RETRY) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(Duration.newBuilder()
                            .setSeconds(mapping.retryMillis() / 1_000)
                            .setNanos(mapping.retryMillis() % 1_000 * 1_000_000))
                    .build()));
        }
        Metadata trailers = new Metadata();
        trailers.put(DETAILS, status.build().toByteArray());
        return new StacklessStatusException(
                Status.fromCodeValue(status.getCode())
                        .withDescription(status.getMessage())
                        .withCause(thrown),
                trailers);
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
