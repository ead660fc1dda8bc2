package io.serviceregistry.cli.output;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.WatchedInstances;
import java.util.HashMap;
import java.util.Map;

/** Counts the healthy instances of each service in a watch, once for all events of one change. Not thread-safe. */
public final class HealthyCounts {
    private final WatchedInstances watched;
    private final Map<InstanceKey, Long> counts = new HashMap<>();

    public HealthyCounts(WatchedInstances watched) {
        this.watched = watched;
    }

    /** Returns the count for the service of an instance. */
    public long ofServiceOf(InstanceKey key) {
        // No name contains NUL, so the range has exactly the instances of this service.
        InstanceKey end = new InstanceKey(key.namespace(), key.service() + '\0', "");
        return counts.computeIfAbsent(
                new InstanceKey(key.namespace(), key.service(), ""),
                start -> watched.instances().subMap(start, end).values().stream()
                        .filter(Instance::healthy)
                        .count());
    }
}
