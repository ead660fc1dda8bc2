package io.serviceregistry.node.protocol.common;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** Finds the error that a client receives for the failure of an operation, for all protocols. */
public final class ApiErrors {
    /** Whether a call only reads or may change the state. */
    public enum CallKind {
        READ,
        WRITE
    }

    private ApiErrors() {}

    /** Returns the exception without any {@code CompletionException} or {@code ExecutionException} wrappers. */
    public static Throwable cause(Throwable thrown) {
        Throwable cause = thrown;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Returns the error for an exception. An unexpected exception becomes {@code INTERNAL}, which does not reveal its message. */
    public static ApiException describe(Throwable thrown) {
        return cause(thrown) instanceof ApiException expected
                ? expected
                : new ApiException(ErrorCode.INTERNAL, "internal error; see the node's log for details");
    }

    /** Returns a mutable copy of the metadata of an error. For a write, it also reports whether the write may have been applied. */
    public static Map<String, String> metadata(ApiException error, CallKind kind) {
        Map<String, String> metadata = new LinkedHashMap<>(error.metadata());
        if (kind == CallKind.WRITE) {
            metadata.put(ErrorCode.Outcome.METADATA_KEY, error.code().outcome().metadataValue());
        }
        return metadata;
    }
}
