package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Settings of this node's mirrors of remote clusters: the configuration section {@code federation}.
 *
 * @param staleAfter the age beyond which a mirror is stale
 * @param preferStaleLocal whether failover prefers the local instances even if this node has lost contact with its quorum
 * @param maxInstances the maximum number of instances in all mirrors
 * @param maxBytes the maximum estimated heap usage of all mirrors
 */
public record FederationConfig(Duration staleAfter, boolean preferStaleLocal, int maxInstances, long maxBytes) {
    /** The local state can reach this age during an ordinary election, which must not move traffic to another cluster. */
    private static final long MIN_LOCAL_AGE_MILLIS = 5_000;

    public FederationConfig {
        RangeCheck.check("federation.stale-after", staleAfter, "1s", "1h");
        RangeCheck.check("federation.max-instances", maxInstances, 1, 100_000_000);
        RangeCheck.checkSize("federation.max-size", maxBytes, "1MB", "64GB");
    }

    /** Returns the age of the local state beyond which failover prefers a fresh mirror. */
    public long maxLocalAgeMillis() {
        return preferStaleLocal ? Long.MAX_VALUE : Math.max(MIN_LOCAL_AGE_MILLIS, staleAfter.toMillis());
    }

    public static FederationConfig read(TypedConfigReader values) {
        return new FederationConfig(
                values.duration("federation.stale-after"),
                values.flag("federation.prefer-stale-local"),
                values.number("federation.max-instances"),
                values.size("federation.max-size"));
    }
}
