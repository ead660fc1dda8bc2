package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The consistency that a read requires.
 *
 * @param consistency the consistency level
 * @param minRevision the revision to wait for with {@code AT_LEAST}, and 0 otherwise
 * @param maxAge the maximum staleness with {@code LOCAL}, beyond which the read is rejected; null for no bound
 */
public record ReadOptions(
        Consistency consistency, long minRevision, @Nullable Duration maxAge) {

    /** The consistency levels of a read. */
    public enum Consistency {
        /** The read reflects every write acknowledged before it started, on any node. Requires a quorum. */
        LINEARIZABLE,
        /** The read reflects at least a given revision. The node waits for that revision until the deadline. */
        AT_LEAST,
        /** The read returns the node's local state, even without a quorum. The response header reports the maximum staleness. */
        LOCAL
    }

    private static final ReadOptions LINEARIZABLE = new ReadOptions(Consistency.LINEARIZABLE, 0, null);
    private static final ReadOptions LOCAL = new ReadOptions(Consistency.LOCAL, 0, null);

    public ReadOptions {
        Objects.requireNonNull(consistency, "consistency");
        if (minRevision < 0 || (minRevision > 0 && consistency != Consistency.AT_LEAST)) {
            throw new IllegalArgumentException("minRevision: " + minRevision + " (expected: >= 0, and only AT_LEAST)");
        }
        if (maxAge != null && (consistency != Consistency.LOCAL || maxAge.toMillis() <= 0)) {
            throw new IllegalArgumentException("maxAge: " + maxAge + " (expected: >= 1 ms, and only LOCAL)");
        }
    }

    /** Returns the default options, with which a read reflects every write acknowledged before it started. */
    public static ReadOptions linearizable() {
        return LINEARIZABLE;
    }

    /**
     * Returns options for a read that reflects at least {@code revision}, usually taken from the header of an earlier response.
     *
     * @throws IllegalArgumentException if {@code revision} is negative
     */
    public static ReadOptions atLeast(long revision) {
        return new ReadOptions(Consistency.AT_LEAST, revision, null);
    }

    /** Returns options for a read of the responding node's local state, however stale. */
    public static ReadOptions local() {
        return LOCAL;
    }

    /**
     * Returns options for a read of the responding node's local state that fails if the state may be staler than {@code maxAge}.
     *
     * @throws IllegalArgumentException if {@code maxAge}, which is truncated to milliseconds, is less than 1 ms
     */
    public static ReadOptions local(Duration maxAge) {
        return new ReadOptions(Consistency.LOCAL, 0, maxAge);
    }
}
