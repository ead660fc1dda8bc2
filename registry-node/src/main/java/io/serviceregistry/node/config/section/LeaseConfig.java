package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Settings of lease renewal and expiry. */
public record LeaseConfig(Duration tick, Duration grace) {
    public static LeaseConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("lease", "Leases", "");
        return new LeaseConfig(
                section.duration("lease.tick", "50ms", "5ms..500ms", """
                        The interval at which a busy node writes renewals to the log, and leases are checked for expiry."""),
                section.duration("lease.grace", "5s", "0ms..5m", """
                        Cluster-wide: the grace period after a leader change, a stall or the overload of a node. No valid lease expires
                        during this period. After a leader change, it is at most one TTL, and otherwise at most 5s.
                        Below 1s, it does not protect against overload."""));
    }
}
