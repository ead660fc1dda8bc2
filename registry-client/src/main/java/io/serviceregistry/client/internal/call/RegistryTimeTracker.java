package io.serviceregistry.client.internal.call;

import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.concurrent.TimeUnit;

/**
 * Tracks the highest registry time (the cluster's replicated clock) in any response header of the current cluster, and when an up-to-date
 * node last confirmed it.
 *
 * <p>New request ids are stamped with this time. The registry rejects a request whose stamp is too old for deduplication, so a time that
 * has not been confirmed for a minute is treated as unknown.
 *
 * <p>Thread-safe.
 */
public final class RegistryTimeTracker {

    /** How long a confirmed time stays usable: far below the ten-minute deduplication window, far above the renewal interval. */
    private static final long FRESH_NANOS = TimeUnit.MINUTES.toNanos(1);

    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;
    private long highestMillis;
    private long confirmedAtNanos;
    private boolean confirmed;

    /**
     * Records the registry time in a response header.
     *
     * @param upToDate whether the responding node was certainly up to date
     */
    public synchronized void observe(ResponseHeader header, boolean upToDate, long nowNanos) {
        if (header.hasCluster()) {
            return; // a federated read, which may carry the time of a remote cluster
        }
        ClusterIdentity responding = ClusterIdentity.of(header);
        if (!responding.continues(cluster)) {
            highestMillis = 0;
            confirmed = false;
        }
        cluster = responding;
        highestMillis = Math.max(highestMillis, header.getRegistryTimeMillis());
        if (upToDate) {
            confirmed = true;
            confirmedAtNanos = nowNanos;
        }
    }

    /** Returns true if a request can be stamped without first querying a node for the registry time. */
    public synchronized boolean isFresh(long nowNanos) {
        return confirmed && nowNanos - confirmedAtNanos < FRESH_NANOS;
    }

    /** Returns the timestamp for a new request, or 0 (unknown) if the registry time was not confirmed recently. */
    public synchronized long stampMillis(long nowNanos) {
        return isFresh(nowNanos) ? highestMillis : 0;
    }
}
