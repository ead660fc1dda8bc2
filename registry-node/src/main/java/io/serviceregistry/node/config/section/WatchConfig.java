package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;

/**
 * Resource limits for watches on this node.
 *
 * @param historyChanges the number of instance changes that are retained for resuming watches
 * @param historyBytes the approximate memory limit of the retained changes
 * @param maxWatches the maximum number of concurrent watches
 */
public record WatchConfig(int historyChanges, long historyBytes, int maxWatches) {
    public WatchConfig {
        RangeCheck.check("watch.history-changes", historyChanges, 1, 10_000_000);
        RangeCheck.checkSize("watch.history-size", historyBytes, "1MB", "4GB");
        RangeCheck.check("watch.max-watches", maxWatches, 1, 1_000_000);
    }
}
