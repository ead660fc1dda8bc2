package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Settings of lease renewal and expiry.
 *
 * @param tick the interval at which renewals are written to the log and leases are checked for expiry
 * @param grace the period after a leader change in which no lease expires that was alive before the change; cluster-wide
 */
public record LeaseConfig(Duration tick, Duration grace) {
    public LeaseConfig {
        RangeCheck.check("lease.tick", tick, "5ms", "500ms");
        RangeCheck.check("lease.grace", grace, "0ms", "5m");
    }
}
