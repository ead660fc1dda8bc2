package io.serviceregistry.node.rpc;

import com.google.protobuf.Any;
import com.google.protobuf.Duration;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.door.Failures.Failure;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.Failures.Row;

/** Converts exceptions to gRPC statuses with an {@code ErrorInfo} detail, and a {@code RetryInfo} detail if a later retry may succeed. */
final class StatusMapper {
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of("grpc-status-details-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private StatusMapper() {}

    /**
     * Returns the gRPC error for an exception. The cause is not sent to the client; it is attached for in-process callers such as the REST
     * API.
     */
    static StatusRuntimeException toStatus(Throwable thrown, Kind kind) {
        Failure failure = Failures.describe(thrown);
        Row row = Failures.row(failure.reason());
        ErrorInfo.Builder info = ErrorInfo.newBuilder()
                .setDomain(Failures.DOMAIN)
                .setReason(Failures.name(failure.reason()))
                .putAllMetadata(failure.metadata());
        if (kind == Kind.WRITE) {
            info.putMetadata(Failures.OUTCOME, row.indeterminate() ? Failures.INDETERMINATE : Failures.NOT_APPLIED);
        }
        com.google.rpc.Status.Builder status = com.google.rpc.Status.newBuilder()
                .setCode(row.code().getNumber())
                .setMessage(Failures.name(failure.reason()) + ": " + failure.message())
                .addDetails(Any.pack(info.build()));
        if (row.retryMillis() != Failures.NO_RETRY) {
            status.addDetails(Any.pack(RetryInfo.newBuilder()
                    .setRetryDelay(Duration.newBuilder()
                            .setSeconds(row.retryMillis() / 1_000)
                            .setNanos(row.retryMillis() % 1_000 * 1_000_000))
                    .build()));
        }
        Metadata trailers = new Metadata();
        trailers.put(DETAILS, status.build().toByteArray());
        return new Answer(
                Status.fromCodeValue(status.getCode())
                        .withDescription(status.getMessage())
                        .withCause(thrown),
                trailers);
    }

    /**
     * A status exception that skips the stack trace, which {@code StatusProto} would capture. Rejecting a call must be cheaper than serving
     * it.
     */
    private static final class Answer extends StatusRuntimeException {
        private static final long serialVersionUID = 1L;

        Answer(Status status, Metadata trailers) {
            super(status, trailers);
        }

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }
}
