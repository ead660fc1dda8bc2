package io.serviceregistry.client;

import io.serviceregistry.client.internal.concurrent.FrozenSortedMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable snapshot of all instances that match a watch at one revision.
 *
 * @param revision the revision of the registry state
 * @param instances the matching instances, sorted by key
 */
public record WatchedInstances(long revision, SortedMap<InstanceKey, Instance> instances) {

    /** The empty snapshot of a watch that has not synced yet. */
    public static final WatchedInstances NONE = new WatchedInstances(0, Collections.emptySortedMap());

    public WatchedInstances {
        instances = Collections.unmodifiableSortedMap(
                instances instanceof FrozenSortedMap ? instances : new TreeMap<>(instances));
    }

    /** Returns a snapshot that contains a copy of the given instances. */
    public static WatchedInstances copyOf(long revision, Map<InstanceKey, Instance> instances) {
        return new WatchedInstances(revision, new FrozenSortedMap<>(instances));
    }

    /** Returns the instances of all watched services, sorted by service and instance id. */
    public List<Instance> all() {
        return List.copyOf(instances.values());
    }

    /**
     * Returns the instance with the given key, or empty if it is not among the matching instances. The key needs a namespace only if
     * the instances are in several.
     */
    public Optional<Instance> find(InstanceKey key) {
        if (!key.namespace().isEmpty() || instances.isEmpty()) {
            return Optional.ofNullable(instances.get(key));
        }
        String namespace = instances.firstKey().namespace();
        if (!namespace.equals(instances.lastKey().namespace())) {
            throw new IllegalArgumentException(
                    "key: " + key + " (expected: a key with a namespace, because the watch has several)");
        }
        return Optional.ofNullable(instances.get(new InstanceKey(namespace, key.service(), key.instanceId())));
    }
}
