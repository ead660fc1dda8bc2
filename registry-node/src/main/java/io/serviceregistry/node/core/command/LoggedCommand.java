package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.access.Identity;
import org.jspecify.annotations.Nullable;

/**
 * A command with what every command has.
 *
 * @param request the request it comes from; null for commands that may be repeated without harm
 * @param notAfterMillis refused at a later registry time, so that a message delayed in a stopped node does not come back
 *     from the dead; {@link #NO_LIMIT} means never
 * @param caller who asks; null for the nodes themselves, and below {@code FeatureLevel.RIGHTS}
 */
public record LoggedCommand(
        @Nullable RequestId request,
        long notAfterMillis,
        Command command,
        @Nullable Identity caller) {
    public static final long NO_LIMIT = 0;

    /** Without a caller. */
    public LoggedCommand(@Nullable RequestId request, long notAfterMillis, Command command) {
        this(request, notAfterMillis, command, null);
    }

    /** A command of the nodes themselves. */
    public static LoggedCommand internal(Command command) {
        return new LoggedCommand(null, NO_LIMIT, command);
    }
}
