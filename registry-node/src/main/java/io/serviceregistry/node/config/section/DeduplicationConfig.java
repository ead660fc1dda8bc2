package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Cluster-wide settings of request deduplication, which makes retried writes idempotent. */
public record DeduplicationConfig(Duration window, int maxEntries) {
    public static DeduplicationConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("requests", "Request deduplication", """
                These settings are cluster-wide. The cluster retains the outcome of each write, so that a retry is idempotent.""");
        return new DeduplicationConfig(
                section.duration("requests.window", "10m", "10m..24h", """
                        The minimum time for which an outcome is retained, unless its client acknowledges it earlier."""),
                section.number("requests.max-remembered", 1_000_000, "1_000..100_000_000", """
                        The maximum size of the deduplication table, which has one entry for each client id and one for each retained
                        outcome. If the table is full, new writes are rejected.
                        The data size limit also bounds the table, to one entry for each 576 bytes."""));
    }
}
