package io.serviceregistry.cli.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Set;

/** Thrown if the API server responds with an error, either as the HTTP status or as an event of a watch. */
public final class KubeStatusException extends IOException {
    public static final int NOT_FOUND = 404;
    public static final int CONFLICT = 409;
    static final int GONE = 410;

    private static final long serialVersionUID = 1L;

    public static final int FORBIDDEN = 403;
    private static final int MAX_MESSAGE_LENGTH = 500;
    private static final Set<Integer> SERVER_WIDE_CODES = Set.of(401, 429, 502, 503, 504);

    private final int code;

    /** Creates the exception from a Status object. A proxy may have sent something else, which adds nothing to the message. */
    public KubeStatusException(int code, JsonNode status) {
        super("the API server responded with " + code
                + detail(status.path("message").asText("")));
        this.code = code;
    }

    /** Repeats an earlier error for a request that was not sent. */
    KubeStatusException(KubeStatusException earlier) {
        super(earlier.getMessage(), earlier);
        this.code = earlier.code;
    }

    public int code() {
        return code;
    }

    /** Returns true if requests for other objects may still succeed. Quotas, webhooks and RBAC can differ between namespaces. */
    public boolean concernsOneObject() {
        return !SERVER_WIDE_CODES.contains(code);
    }

    private static String detail(String message) {
        return message.isEmpty() ? "" : ": " + message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
    }
}
