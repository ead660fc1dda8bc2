package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** Settings of the consistency check, in which the nodes compare their state digests. */
public record ConsistencyCheckConfig(int intervalEntries) {
    public static ConsistencyCheckConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("agreement", "Consistency check", """
                The nodes compare digests of their state. A node that diverges from the majority stops serving.""");
        return new ConsistencyCheckConfig(section.number("agreement.interval-entries", 20, "1..100_000", """
                        The number of log entries between two comparisons. At most two comparisons run per second. The value must be the
                        same on every node. A node with another value is left out of the comparison, and `registryctl cluster status`
                        reports this. Comparisons continue in an idle registry, because it still writes one log entry per second, or at
                        least two per second if it has leases."""));
    }
}
