package io.serviceregistry.node.core.common;

/**
 * Settings that affect how commands are applied. They are replicated through the log, so all nodes use the same values regardless of their
 * local configuration.
 *
 * @param graceMillis the grace period after a leader change, which delays the expiry of leases
 * @param requestWindowMillis the minimum time for which outcomes are kept to deduplicate retries
 * @param maxStoredRequests the maximum total number of client sessions and outcomes kept for deduplication
 * @param massExpiryPercent the percentage of its instances that a service must lose, and exceed, to enter self-preservation; 100 disables it
 * @param massExpiryMinLeases the minimum number of expired leases that triggers self-preservation: per zone or in the whole registry, or per
 *     service below {@link FeatureLevel#PARTITION_DETECTION}
 * @param maxPreservationMillis the maximum duration of self-preservation
 */
public record ClusterSettings(
        long graceMillis,
        long requestWindowMillis,
        long maxStoredRequests,
        long maxInstancesPerService,
        long maxInstances,
        int massExpiryPercent,
        int massExpiryMinLeases,
        long maxPreservationMillis)
        implements Fingerprint.Part {
    public static final ClusterSettings DEFAULT =
            new ClusterSettings(5_000, 600_000, 1_000_000, 100_000, 1_000_000, 50, 5, 600_000);

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(graceMillis)
                .add(requestWindowMillis)
                .add(maxStoredRequests)
                .add(maxInstancesPerService)
                .add(maxInstances)
                .add(massExpiryPercent)
                .add(massExpiryMinLeases)
                .add(maxPreservationMillis);
    }
}
