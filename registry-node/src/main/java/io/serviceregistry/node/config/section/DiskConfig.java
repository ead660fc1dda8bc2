package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.DurationFormat;
import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * Thresholds for detecting a slow or failed disk.
 *
 * @param slowAfter the time after which a pending fsync marks the disk as slow
 * @param failedAfter the time after which a pending fsync makes the node exit
 */
public record DiskConfig(Duration slowAfter, Duration failedAfter) {
    public DiskConfig {
        RangeCheck.check("disk.slow-after", slowAfter, "300ms", "1m");
        RangeCheck.check("disk.failed-after", failedAfter, "2s", "1h");
        // A leader needs time to transfer leadership between the two thresholds.
        Duration least = slowAfter.multipliedBy(3);
        if (failedAfter.compareTo(least) < 0) {
            throw new ConfigException(
                    "disk.failed-after",
                    DurationFormat.format(failedAfter),
                    "at least " + DurationFormat.format(least) + ", 3 times disk.slow-after");
        }
    }
}
