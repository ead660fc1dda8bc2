package io.serviceregistry.client.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;

/**
 * Describes a request for a lock, or a candidate in a leader election.
 *
 * @param name the name of the lock: 1 to 512 bytes of text without control characters
 * @param value text that others can read while the lock is held, such as the holder's address; at most 512 bytes
 * @param ttl how long the lock outlives a holder that has crashed or is cut off, from 1 s to 24 h
 */
public record LockSpec(String name, String value, Duration ttl) {
    /** The default TTL, which tolerates a registry outage of 7 s. */
    public static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private static final int MAX_BYTES = 512; // the registry's limit

    public LockSpec {
        if (name.isEmpty()
                || name.getBytes(UTF_8).length > MAX_BYTES
                || name.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(
                    "name: '" + name + "' (expected: 1..512 bytes without control characters)");
        }
        if (value.getBytes(UTF_8).length > MAX_BYTES) {
            throw new IllegalArgumentException("value: too long (expected: at most 512 bytes)");
        }
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("ttl: " + ttl + " (expected: 1s..24h)");
        }
    }

    /** Returns a spec with an empty value and the default TTL. */
    public static LockSpec of(String name) {
        return new LockSpec(name, "", DEFAULT_TTL);
    }

    /** Returns a copy that publishes the given value. */
    public LockSpec withValue(String newValue) {
        return new LockSpec(name, newValue, ttl);
    }

    /** Returns a copy with the given TTL. */
    public LockSpec withTtl(Duration newTtl) {
        return new LockSpec(name, value, newTtl);
    }
}
