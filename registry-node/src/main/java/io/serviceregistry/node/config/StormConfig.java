package io.serviceregistry.node.config;

import java.time.Duration;

/**
 * Cluster-wide settings of self-preservation, which retains the expired instances of a service during a mass expiry.
 *
 * @param percent the percentage of a service's instances that must be exceeded by its expired ones; 100 disables self-preservation
 * @param minLapses the minimum number of expired leases, in a zone or in the registry, that counts as a mass expiry
 * @param maxHold the maximum duration of self-preservation
 */
public record StormConfig(int percent, int minLapses, Duration maxHold) {
    public StormConfig {
        Range.check("storm.percent", percent, 1, 100);
        Range.check("storm.min-lapses", minLapses, 1, 1_000_000);
        Range.check("storm.max-hold", maxHold, "1s", "24h");
    }
}
