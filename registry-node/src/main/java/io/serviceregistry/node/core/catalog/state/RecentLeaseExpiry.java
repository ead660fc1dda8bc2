package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.ServiceKey;

/**
 * A recent lease expiry, recorded to detect mass expiry.
 *
 * @param countsUntilMillis the end of the period in which it counts toward a mass expiry: one TTL after the lease expired.
 *     Self-preservation that started below {@link FeatureLevel#RECENT_EVIDENCE} prolongs it
 * @param removed true if the instance has been removed; it still counts toward the size of its service
 * @param zone the instance's zone; empty if it had none, and below {@link FeatureLevel#PARTITION_DETECTION}
 */
public record RecentLeaseExpiry(long leaseId, ServiceKey service, long countsUntilMillis, boolean removed, String zone)
        implements Fingerprint.Part {
    /** Returns the estimated heap of this record once its instance was removed, and otherwise 0. */
    long heapBytes() {
        return removed ? 192 + HeapSize.of(service) + HeapSize.of(zone) : 0;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(leaseId).add(service).add(countsUntilMillis).add(removed);
        if (!zone.isEmpty()) { // keeps the digest of lower feature levels, which record no zone
            fingerprint.add(zone);
        }
    }
}
