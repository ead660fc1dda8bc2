package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import io.serviceregistry.node.core.kv.KeyValueLimits;

/**
 * Settings of the key-value store: the configuration section {@code kv}. The leader's limits apply to the whole cluster.
 *
 * @param enabled true if this node serves the store; its keys are replicated and retained either way
 */
public record KeyValueConfig(
        boolean enabled,
        long maxBytes,
        int maxKeys,
        long maxValueBytes,
        int maxWritesPerSecond,
        long maxBytesPerSecond) {
    public KeyValueConfig {
        RangeCheck.checkSize("kv.max-size", maxBytes, "1KB", "256MB");
        RangeCheck.check("kv.max-keys", maxKeys, 1, 200_000);
        RangeCheck.checkSize("kv.max-value-size", maxValueBytes, "1KB", "512KB");
        RangeCheck.check("kv.max-writes-per-second", maxWritesPerSecond, 1, 1_000_000);
        RangeCheck.checkSize("kv.max-write-size-per-second", maxBytesPerSecond, "1KB", "1GB");
    }

    public static KeyValueConfig read(TypedConfigReader values) {
        return new KeyValueConfig(
                values.flag("kv.enabled"),
                values.size("kv.max-size"),
                values.number("kv.max-keys"),
                values.size("kv.max-value-size"),
                values.number("kv.max-writes-per-second"),
                values.size("kv.max-write-size-per-second"));
    }

    public KeyValueLimits limits() {
        return new KeyValueLimits(maxBytes, maxKeys, (int) maxValueBytes);
    }
}
