package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.permission.CallerIdentity;
import org.jspecify.annotations.Nullable;

/**
 * A command together with its request id, deadline and caller, as stored in the log.
 *
 * @param request the id used for deduplication, or null for a command that is safe to repeat
 * @param notAfterMillis the registry time after which the command is rejected, so that a request delayed in a paused node cannot take
 *     effect much later; {@link #NO_LIMIT} for no deadline
 * @param caller the caller, or null for a command issued by a node and below {@code FeatureLevel.ACCESS_CONTROL}
 */
public record LoggedCommand(
        @Nullable RequestId request,
        long notAfterMillis,
        Command command,
        @Nullable CallerIdentity caller) {
    public static final long NO_LIMIT = 0;

    /** Creates a logged command without a caller. */
    public LoggedCommand(@Nullable RequestId request, long notAfterMillis, Command command) {
        this(request, notAfterMillis, command, null);
    }

    /** Wraps a command issued by a node, which has no request id, deadline or caller. */
    public static LoggedCommand internal(Command command) {
        return new LoggedCommand(null, NO_LIMIT, command);
    }

    /**
     * Returns the caller, or null if a node issued the command. A node that is not yet using access control sends client commands without a
     * caller; these count as anonymous.
     */
    public @Nullable CallerIdentity effectiveCaller() {
        return caller != null || command.isInternalWithoutCaller() ? caller : CallerIdentity.anonymous("");
    }

    /** Returns {@link CallerIdentity#author}, or an empty string if the command has no caller. */
    public String author() {
        return caller == null ? "" : caller.author();
    }

    /** Returns the address of the caller, or an empty string if the command has no caller. */
    public String address() {
        return caller == null ? "" : caller.address();
    }
}
