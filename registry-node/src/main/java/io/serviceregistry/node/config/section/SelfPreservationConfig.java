package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Cluster-wide settings of self-preservation, which retains the expired instances of a service during a mass expiry. */
public record SelfPreservationConfig(int percent, int minExpiries, Duration maxDuration) {
    public static SelfPreservationConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("storm", "Self-preservation", """
                These settings are cluster-wide. They set the thresholds of [self-preservation](../concepts/self-preservation.md),
                which keeps instances in responses after a mass expiry (*storm*).""");
        return new SelfPreservationConfig(
                section.number("storm.percent", 50, "1..100", """
                        During a mass expiry, a service enters self-preservation if it loses more than this percentage of its instances. 100
                        disables the feature."""),
                section.number("storm.min-lapses", 5, "1..1_000_000", """
                        The minimum number of expired leases that counts as a mass expiry, in a zone or in the whole registry."""),
                section.duration(
                        "storm.max-hold",
                        "10m",
                        "1s..24h",
                        "The duration after which self-preservation ends, unless an operator extends it."));
    }
}
