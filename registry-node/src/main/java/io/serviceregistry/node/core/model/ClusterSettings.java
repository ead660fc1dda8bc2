package io.serviceregistry.node.core.model;

/**
 * Settings that affect how commands are applied. They are replicated through the log, so all nodes use the same values regardless of their
 * local configuration.
 *
 * @param graceMillis the grace period after a leader change, which delays the expiry of leases
 * @param requestWindowMillis the minimum time for which outcomes are kept to deduplicate retries
 * @param maxRememberedRequests the maximum total number of client sessions and outcomes kept for deduplication
 * @param stormPercent the percentage of its instances that a service must lose, and exceed, to enter self-preservation; 100 disables it
 * @param stormMinLapses the minimum number of expired leases that triggers self-preservation: per zone or in the whole registry, or per
 *     service below {@link FeatureLevel#SILENT_PLACES}
 * @param maxHoldMillis the maximum duration of self-preservation
 */
public record ClusterSettings(
        long graceMillis,
        long requestWindowMillis,
        long maxRememberedRequests,
        long maxInstancesPerService,
        long maxInstances,
        int stormPercent,
        int stormMinLapses,
        long maxHoldMillis)
        implements Fingerprint.Part {
    public static final ClusterSettings DEFAULT =
            new ClusterSettings(5_000, 600_000, 1_000_000, 100_000, 1_000_000, 50, 5, 600_000);

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(graceMillis)
                .add(requestWindowMillis)
                .add(maxRememberedRequests)
                .add(maxInstancesPerService)
                .add(maxInstances)
                .add(stormPercent)
                .add(stormMinLapses)
                .add(maxHoldMillis);
    }
}
