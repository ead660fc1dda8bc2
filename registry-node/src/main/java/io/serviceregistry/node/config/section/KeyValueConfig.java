package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import io.serviceregistry.node.core.kv.KeyValueLimits;

/** Settings of the key-value store: the configuration section {@code kv}. The leader's limits apply to the whole cluster. */
public record KeyValueConfig(
        boolean enabled,
        long maxBytes,
        int maxKeys,
        long maxValueBytes,
        int maxWritesPerSecond,
        long maxBytesPerSecond) {
    public static KeyValueConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("kv", "Key-value store", "");
        return new KeyValueConfig(
                section.optionalFlag("kv.enabled", """
                        Whether this node serves the key-value store. If this is empty, it does unless `consul.bridge` is set. Even if this is
                        false, the node replicates and retains the stored keys.""")
                        .orElseGet(
                                () -> values.explicitValues(ConsulConfig.BRIDGE).isEmpty()),
                section.size("kv.max-size", "32MB", "1KB..256MB", """
                        Cluster-wide: the maximum total size of all keys and values."""),
                section.number("kv.max-keys", 50_000, "1..200_000", "Cluster-wide: the maximum number of keys."),
                section.size("kv.max-value-size", "512KB", "1KB..512KB", """
                        Cluster-wide: the maximum size of one value."""),
                section.number("kv.max-writes-per-second", 200, "1..1_000_000", """
                        The maximum number of key writes per second in the whole cluster. The leader enforces this limit."""),
                section.size("kv.max-write-size-per-second", "1MB", "1KB..1GB", """
                        The maximum number of bytes written to keys per second in the whole cluster,
                        [apart from small writes](../operations/sizing.md#delayed-writes). The leader enforces this limit."""));
    }

    public KeyValueLimits limits() {
        return new KeyValueLimits(maxBytes, maxKeys, (int) maxValueBytes);
    }
}
