package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** Thresholds for detecting a slow or failed disk. */
public record DiskConfig(Duration slowAfter, Duration failedAfter) {
    public DiskConfig {
        // A leader needs time to transfer leadership between the two thresholds.
        Duration least = slowAfter.multipliedBy(3);
        if (failedAfter.compareTo(least) < 0) {
            throw new ConfigException(
                    "disk.failed-after",
                    DurationFormat.format(failedAfter),
                    "at least " + DurationFormat.format(least) + ", 3 times disk.slow-after");
        }
    }

    public static DiskConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("disk", "Disk monitoring", """
                See [A disk is slow or fails](../operations/runbooks.md#a-disk-is-slow-or-fails).""");
        return new DiskConfig(
                section.duration("disk.slow-after", "1s", "300ms..1m", """
                        The disk counts as slow if a write has been waiting for fsync for this long. A leader with a slow disk transfers
                        leadership to a node whose disk is not slow."""),
                section.duration("disk.failed-after", "30s", "2s..1h", """
                        The disk counts as failed, and the node exits, if a write has been waiting this long. The value must be at least 3
                        times `disk.slow-after`."""));
    }
}
