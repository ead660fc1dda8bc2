package io.serviceregistry.client.internal.call;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import com.google.rpc.RetryInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.serviceregistry.internal.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds out from its gRPC status and trailers why an attempt failed: because of a node, of the transport, or of a wrong address. */
public final class FailureDiagnosis {

    /** Maximum response size. Large enough for a service with the maximum number of instances, and far above any limit for requests. */
    public static final int MAX_RESPONSE_BYTES = 128 << 20;

    private static final Pattern TOO_LARGE = Pattern.compile("gRPC message exceeds maximum size (\\d+)");

    private FailureDiagnosis() {}

    /** Returns true if a node sent the error, and false if the transport or a proxy caused it. */
    public static boolean isReportedByNode(AttemptFailure failure) {
        return errorInfo(failure).isPresent();
    }

    /** Returns true if the attempt timed out without a response. */
    public static boolean isTimeout(AttemptFailure failure) {
        return failure.status().getCode() == Status.Code.DEADLINE_EXCEEDED
                && errorInfo(failure).isEmpty();
    }

    /** Returns the retry delay that the node requested, or zero if it requested none. */
    public static Duration retryDelay(AttemptFailure failure) {
        return detail(failure, RetryInfo.class)
                .map(RetryInfo::getRetryDelay)
                .map(delay -> Duration.ofSeconds(delay.getSeconds(), delay.getNanos()))
                .filter(delay -> !delay.isNegative())
                .orElse(Duration.ZERO);
    }

    /**
     * Returns true if the responding server is not a node's gRPC API but, for example, its HTTP or peer port. UNIMPLEMENTED indicates this
     * too, because every supported node has the methods that an application calls.
     */
    public static boolean isNotARegistryNode(AttemptFailure failure) {
        if (errorInfo(failure).isPresent()) {
            return false;
        }
        return switch (failure.status().getCode()) {
            case UNIMPLEMENTED -> true;
            case UNAVAILABLE -> false; // sent by a proxy whose node is unreachable
            default -> isPlainHttpResponse(failure) || isNotHttp2(failure);
        };
    }

    /**
     * Returns the node's limit if gRPC rejected the request for its size, which it does before parsing it. The text is the same for a
     * response that exceeds the limit of this client, apart from the number.
     */
    static Optional<String> findExceededRequestLimit(AttemptFailure failure) {
        Matcher text = TOO_LARGE.matcher(description(failure));
        return failure.status().getCode() == Status.Code.RESOURCE_EXHAUSTED
                        && text.lookingAt()
                        && !text.group(1).equals(Integer.toString(MAX_RESPONSE_BYTES))
                ? Optional.of(text.group(1))
                : Optional.empty();
    }

    /** Returns the reason and the metadata that a node sent, or empty if the error is not from a node. */
    static Optional<ErrorInfo> errorInfo(AttemptFailure failure) {
        return detail(failure, ErrorInfo.class).filter(info -> ErrorCode.DOMAIN.equals(info.getDomain()));
    }

    /** Returns the cause of the failure in words. */
    static String text(AttemptFailure failure) {
        if (isReportedByNode(failure)) {
            return description(failure);
        }
        return isNotARegistryNode(failure)
                ? "the server is not a registry node ("
                        + description(failure).lines().findFirst().orElse("")
                        + "); expected: the gRPC address of a node"
                : TransportErrorFormatter.of(failure.status());
    }

    /** Detects an HTTP response without a gRPC status, by the text of gRPC's error. */
    private static boolean isPlainHttpResponse(AttemptFailure failure) {
        return description(failure).startsWith("HTTP status code ");
    }

    /** Detects an HTTP/1 or TLS server, by the text of Netty's error for its first bytes. */
    private static boolean isNotHttp2(AttemptFailure failure) {
        Throwable cause = failure.status().getCause();
        return cause != null && String.valueOf(cause.getMessage()).startsWith("First received frame was not SETTINGS");
    }

    private static String description(AttemptFailure failure) {
        String text = failure.status().getDescription();
        return text == null ? failure.status().getCode().toString() : text;
    }

    private static <M extends com.google.protobuf.Message> Optional<M> detail(AttemptFailure failure, Class<M> type) {
        if (failure.trailers() == null || failure.status().getCode() == Status.Code.OK) {
            return Optional.empty();
        }
        com.google.rpc.Status status = StatusProto.fromStatusAndTrailers(failure.status(), failure.trailers());
        for (Any any : status.getDetailsList()) {
            if (any.is(type)) {
                try {
                    return Optional.of(any.unpack(type));
                } catch (InvalidProtocolBufferException e) {
                    return Optional.empty(); // treat an unparsable detail as absent
                }
            }
        }
        return Optional.empty();
    }
}
