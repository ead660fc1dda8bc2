package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Settings of this node's mirrors of remote clusters: the configuration section {@code federation}. */
public record FederationConfig(Duration staleAfter, boolean preferStaleLocal, int maxInstances, long maxBytes) {
    /** The local state can reach this age during an ordinary election, which must not move traffic to another cluster. */
    private static final long MIN_LOCAL_AGE_MILLIS = 5_000;

    /** Returns the age of the local state beyond which failover prefers a fresh mirror. */
    public long maxLocalAgeMillis() {
        return preferStaleLocal ? Long.MAX_VALUE : Math.max(MIN_LOCAL_AGE_MILLIS, staleAfter.toMillis());
    }

    public static FederationConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("federation", "Federation", """
                The links to remote clusters are replicated state, not settings. These keys apply to the mirrors on this node.""");
        return new FederationConfig(
                section.duration("federation.stale-after", "30s", "1s..1h", """
                        The age beyond which a mirror is stale. A stale mirror is still served, but failover prefers other clusters. The
                        node checks the age every 5 s, or every third of this time if that is shorter. A mirror is emptied once its remote
                        has denied access for this time."""),
                section.flag("federation.prefer-stale-local", false, """
                        Whether the local instances stay first in the [failover order](../guides/federation.md#failover-order) while this
                        node has no quorum."""),
                section.number("federation.max-instances", 250_000, "1..100_000_000", """
                        The maximum number of instances in all mirrors. A mirror that would exceed a limit keeps its last content and
                        becomes stale. It tries again after up to `federation.stale-after`, and then less often, down to once in ten times
                        that."""),
                section.size("federation.max-size", "512MB", "1MB..64GB", """
                        The maximum estimated heap usage of all mirrors, capped at a quarter of the heap. A mirror can need twice its size
                        while it receives a snapshot. A remote with an instance limit of its own may use 8 KiB per instance of that limit,
                        and at least 1 MiB."""));
    }
}
