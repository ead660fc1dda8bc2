package io.serviceregistry.bench.load;

import com.google.rpc.ErrorInfo;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.serviceregistry.testkit.Unchecked;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Reads the reason and the error details from the failure of a call. */
public final class GrpcErrorDetailsReader {
    private GrpcErrorDetailsReader() {}

    /** Returns the error reason that a node reported, or else the gRPC status code, or else the exception as text. */
    public static String reason(Throwable failure) {
        return errorInfo(failure)
                .map(ErrorInfo::getReason)
                .orElseGet(() -> cause(failure) instanceof StatusRuntimeException status
                        ? status.getStatus().getCode().name()
                        : cause(failure).toString());
    }

    /** Returns the metadata that a node attached to an error, or an empty map if the error did not come from a node. */
    public static Map<String, String> details(Throwable failure) {
        return errorInfo(failure).map(ErrorInfo::getMetadataMap).orElse(Map.of());
    }

    /** Returns true if the error came from the node itself, which proves that the node received the call. */
    public static boolean isFromNode(Throwable failure) {
        return errorInfo(failure).isPresent();
    }

    /** Unwraps the failure of a future. */
    public static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    private static Optional<ErrorInfo> errorInfo(Throwable failure) {
        return Stream.ofNullable(StatusProto.fromThrowable(failure))
                .flatMap(status -> status.getDetailsList().stream())
                .filter(detail -> detail.is(ErrorInfo.class))
                .findFirst()
                .map(detail -> Unchecked.get(() -> detail.unpack(ErrorInfo.class)));
    }
}
