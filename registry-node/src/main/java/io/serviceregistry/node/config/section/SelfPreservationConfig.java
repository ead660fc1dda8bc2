package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Cluster-wide settings of self-preservation, which retains the expired instances of a service during a mass expiry.
 *
 * @param percent the percentage of a service's instances that must be exceeded by its expired ones; 100 disables self-preservation
 * @param minExpiries the minimum number of expired leases, in a zone or in the registry, that counts as a mass expiry
 * @param maxDuration the maximum duration of self-preservation
 */
public record SelfPreservationConfig(int percent, int minExpiries, Duration maxDuration) {
    public SelfPreservationConfig {
        RangeCheck.check("storm.percent", percent, 1, 100);
        RangeCheck.check("storm.min-lapses", minExpiries, 1, 1_000_000);
        RangeCheck.check("storm.max-hold", maxDuration, "1s", "24h");
    }
}
