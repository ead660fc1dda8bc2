package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Thrown if this node cannot serve a request, but another node may. The request was not applied. */
public final class NotServingException extends ApiException {
    private static final long serialVersionUID = 1L;

    /** The reason why a node cannot serve a request. */
    public enum Reason {
        /** The node has not caught up since it started, so its responses could be stale. */
        NOT_READY(ErrorCode.NOT_READY),
        /** The node has not caught up, and serves only {@code LOCAL} reads without a maximum age. */
        STALE_READS_ONLY(ErrorCode.NOT_READY),
        /** The node lacks the key that is needed to verify the caller's credentials. */
        CANNOT_TELL(ErrorCode.NOT_READY),
        /** The node's state has diverged from that of the majority, so its responses could be wrong. */
        STATE_DIVERGED(ErrorCode.STATE_DIVERGED),
        /** The node is shutting down. */
        STOPPING(ErrorCode.STOPPING);

        private final ErrorCode code;

        Reason(ErrorCode code) {
            this.code = code;
        }
    }

    private final Reason reason;

    public NotServingException(Reason reason, String message) {
        super(reason.code, message, reason == Reason.STALE_READS_ONLY ? Map.of("stale_reads", "true") : Map.of());
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
