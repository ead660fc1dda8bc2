package io.serviceregistry.node.replication;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;

/** Thrown if a command was not appended to the log and never will be. A retry is safe, on this node or another. */
public final class NotProposedException extends ApiException {
    private static final long serialVersionUID = 1L;

    /** The reason why a command was not proposed. */
    public enum Reason {
        /** No leader could be reached in time. */
        NO_LEADER(ErrorCode.NO_LEADER, "no leader could be reached in time"),
        /** The receiving node is not the leader. Used only between nodes: the node that the client called retries. */
        NOT_LEADER(
                ErrorCode.NO_LEADER, "this node is not the leader: send the request to the leader shown in its status"),
        /** The write queue for the command's priority is full. */
        OVERLOADED(ErrorCode.OVERLOADED, "a request queue on this node is full; retry later"),
        /** The writes to the key-value store exceed their rate limit. */
        KEY_WRITE_RATE_LIMIT(
                ErrorCode.OVERLOADED,
                "key writes exceed kv.max-writes-per-second or kv.max-write-size-per-second; retry later"),
        /** The deadline of the command passed before it was proposed. */
        DEADLINE_PASSED(ErrorCode.DEADLINE_PASSED, "the deadline passed before the request was written to the log"),
        /** The node is shutting down. */
        STOPPING(ErrorCode.STOPPING, "the node is stopping");

        private final ErrorCode code;
        private final String description;

        Reason(ErrorCode code, String description) {
            this.code = code;
            this.description = description;
        }
    }

    private final Reason reason;

    public NotProposedException(Reason reason) {
        super(reason.code, reason.name());
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    @Override
    public String description() {
        return reason.description;
    }
}
