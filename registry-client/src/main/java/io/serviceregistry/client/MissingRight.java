package io.serviceregistry.client;

import java.time.Duration;

/**
 * Calls of one kind for which their caller has no right of his own.
 *
 * @param caller his names, or {@code anonymous}
 * @param address where he called from
 * @param call what he wanted, for people
 * @param missing what he lacks, for people
 * @param allowedAsAnonymous true when the grant of {@code anonymous} allows it; else a closed registry refuses it
 * @param calls how often he called
 * @param age how long ago he called last
 */
public record MissingRight(
        String caller,
        String address,
        String call,
        String missing,
        boolean allowedAsAnonymous,
        long calls,
        Duration age) {}
