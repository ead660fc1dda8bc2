package io.serviceregistry.node.error;

import io.serviceregistry.internal.ErrorCode;
import java.util.Map;

/**
 * An expected failure of a request, with the reason, the message and the metadata that the client receives over any protocol. It has no
 * stack trace, because rejecting a request must be cheaper than serving it.
 *
 * <p>Throw this class itself. Add a subclass only if code of the node must catch one kind of failure.
 */
public class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final transient Map<String, String> metadata;

    public ApiException(ErrorCode code, String message) {
        this(code, message, Map.of());
    }

    /** Creates the error for a limit, which the client receives as the metadata {@code limit}. */
    public ApiException(ErrorCode code, String message, long limit) {
        this(code, message, Map.of("limit", Long.toString(limit)));
    }

    public ApiException(ErrorCode code, String message, Map<String, String> metadata) {
        super(message, null, false, false);
        this.code = code;
        this.metadata = metadata;
    }

    public final ErrorCode code() {
        return code;
    }

    /** Returns the message for the client. It is the message of the exception, unless a subclass has a shorter one for logs. */
    public String description() {
        return String.valueOf(getMessage());
    }

    public Map<String, String> metadata() {
        return metadata;
    }
}
