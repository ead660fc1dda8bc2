package io.serviceregistry.node.config;

import java.time.Duration;

/**
 * Thresholds for detecting a slow or failed disk.
 *
 * @param slowAfter the time after which a pending fsync marks the disk as slow
 * @param failedAfter the time after which a pending fsync makes the node exit
 */
public record DiskConfig(Duration slowAfter, Duration failedAfter) {
    public DiskConfig {
        Range.check("disk.slow-after", slowAfter, "300ms", "1m");
        Range.check("disk.failed-after", failedAfter, "2s", "1h");
        // A leader needs time to transfer leadership between the two thresholds.
        Duration least = slowAfter.multipliedBy(3);
        if (failedAfter.compareTo(least) < 0) {
            throw new ConfigException(
                    "disk.failed-after",
                    DurationText.format(failedAfter),
                    "at least " + DurationText.format(least) + ", 3 times disk.slow-after");
        }
    }
}
