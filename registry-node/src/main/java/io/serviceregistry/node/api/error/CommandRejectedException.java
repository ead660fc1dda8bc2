package io.serviceregistry.node.api.error;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;

/**
 * Thrown if the state machine rejects a write, which every node does identically. The write was not applied, except that its outcome is
 * unknown for {@link RejectionReason#REQUEST_TOO_OLD}.
 */
public final class CommandRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient CommandPosition position;
    private final RejectionReason reason;
    private final long detail;
    private final ExceededLimit limit;
    private final String largestUsers;

    public CommandRejectedException(CommandPosition position, RejectionReason reason, long detail) {
        this(position, new CommandOutcome.Rejected(reason, detail), "");
    }

    public CommandRejectedException(CommandPosition position, CommandOutcome.Rejected rejection, String largestUsers) {
        super(rejection.reason().name(), null, false, false);
        this.position = position;
        this.reason = rejection.reason();
        this.detail = rejection.detail();
        this.limit = rejection.limit();
        this.largestUsers = largestUsers;
    }

    /** Returns the log position of the rejected command. */
    public CommandPosition position() {
        return position;
    }

    public RejectionReason reason() {
        return reason;
    }

    /** Returns a number whose meaning depends on the {@link RejectionReason}, such as the exceeded limit. */
    public long detail() {
        return detail;
    }

    public ExceededLimit limit() {
        return limit;
    }

    /** Returns the end of the error message, which names the largest users of the limit that the caller may see. May be empty. */
    public String largestUsers() {
        return largestUsers;
    }
}
