package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.view.CatalogView;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the revisions of one cluster and the indexes that Consul clients see.
 *
 * <p>The revisions of keys and sessions count up from the bootstrap id, a time in microseconds with 16 digits. Lua prints only 14 digits of a
 * number, so indexes count up from a hundredth of that id. This base rises by 10,000 a second, faster than a cluster writes on average. The indexes
 * of a restored or rebuilt cluster are therefore above all earlier ones, and none is ever reused. The base stays below half of the {@link #LIMIT}.
 */
public record ConsulIndexes(long bootstrapId) {
    /** All indexes are below this. */
    public static final long LIMIT = 100_000_000_000_000L;

    private static final int BASE_DIVISOR = 100;

    /** The most by which the index of a stale read is taken to be ahead merely because this node lags. */
    private static final long MAX_LAG = 1_000_000;

    /** A revision that no key has. */
    private static final long NO_REVISION = Long.MAX_VALUE;

    public static ConsulIndexes of(CatalogView view) {
        return new ConsulIndexes(view.bootstrapId());
    }

    /** Returns the lowest index of a key or session in this cluster. */
    public long base() {
        return (bootstrapId + BASE_DIVISOR - 1) / BASE_DIVISOR;
    }

    /** Returns the index for a revision of keys or sessions. Everything that a backup has restored counts as written at the base. */
    public long toIndex(long revision) {
        return base() + Math.max(0, revision - bootstrapId);
    }

    /** Like {@link #toIndex}, but keeps the revision 0, which stands for an absent key. */
    public long ofKey(long revision) {
        return revision == 0 ? 0 : toIndex(revision);
    }

    /** Returns the last revision that an index of this cluster stands for. */
    public long toRevision(long index) {
        return bootstrapId + index - base();
    }

    /**
     * Returns the revision that a key must have for a check-and-set with an index to succeed. A number above the {@link #LIMIT} is a revision
     * itself, as the registry's own API shows it, and a client may hold one from before an upgrade.
     */
    public long expectedRevision(long index, @Nullable KeyValue current) {
        if (index == 0 || index >= LIMIT) {
            return index;
        }
        if (index > base()) {
            return toRevision(index);
        }
        return current != null && toIndex(current.modifiedRevision()) == index
                ? current.modifiedRevision()
                : NO_REVISION;
    }

    /**
     * Returns true if the index of a query is not of this cluster, whose newest revision is given. Such a query must not block: its client
     * resets when it receives another index. Some clients send the last index plus one.
     */
    public boolean isForeign(ConsulReadOptions options, long revision) {
        return options.index() < base() || options.index() - toIndex(revision) > (options.stale() ? MAX_LAG : 1);
    }
}
