package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Settings of this node's mirrors of remote clusters: the configuration section {@code federation}.
 *
 * @param staleAfter the age beyond which a mirror is stale
 * @param maxInstances the maximum number of instances in all mirrors
 * @param maxBytes the maximum estimated heap usage of all mirrors
 */
public record FederationConfig(Duration staleAfter, int maxInstances, long maxBytes) {
    public FederationConfig {
        RangeCheck.check("federation.stale-after", staleAfter, "1s", "1h");
        RangeCheck.check("federation.max-instances", maxInstances, 1, 100_000_000);
        RangeCheck.checkSize("federation.max-size", maxBytes, "1MB", "64GB");
    }

    public static FederationConfig read(TypedConfigReader values) {
        return new FederationConfig(
                values.duration("federation.stale-after"),
                values.number("federation.max-instances"),
                values.size("federation.max-size"));
    }
}
