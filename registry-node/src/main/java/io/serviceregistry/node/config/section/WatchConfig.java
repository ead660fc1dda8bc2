package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;

/** Resource limits for watches on this node. */
public record WatchConfig(int historyChanges, long historyBytes, int maxWatches) {
    public static WatchConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("watch", "Watches", """
                Each node retains a history of recent changes in memory, from which interrupted watches resume. If a watch needs changes
                that are no longer in the history, it gets a snapshot instead.""");
        return new WatchConfig(
                section.number("watch.history-changes", 100_000, "1..10_000_000", """
                        The maximum number of changes in the history."""),
                section.size("watch.history-size", "64MB", "1MB..4GB", """
                        The approximate memory limit of the history. Old changes are dropped when either this limit or
                        `watch.history-changes` is reached."""),
                section.number("watch.max-watches", 30_000, "1..1_000_000", """
                        The maximum number of concurrent watches on this node. At the limit, a new watch
                        [evicts a watch](../operations/sizing.md#fair-share-of-watches) of the caller that has the most, or is rejected
                        if its own caller has about as many."""));
    }
}
