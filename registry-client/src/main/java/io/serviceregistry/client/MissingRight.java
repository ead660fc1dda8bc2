package io.serviceregistry.client;

import java.time.Duration;

/**
 * A summary of the calls of one kind that a caller made without having the required permission in its own grants.
 *
 * @param caller the principal names of the caller, or {@code anonymous}
 * @param address the network address of the caller
 * @param call a human-readable description of the operation
 * @param missing a human-readable description of the missing permission
 * @param allowedAsAnonymous true if the {@code anonymous} grant allows the call; otherwise it is denied while access control is enforced
 * @param calls the number of such calls
 * @param age the time since the most recent call
 */
public record MissingRight(
        String caller,
        String address,
        String call,
        String missing,
        boolean allowedAsAnonymous,
        long calls,
        Duration age) {}
