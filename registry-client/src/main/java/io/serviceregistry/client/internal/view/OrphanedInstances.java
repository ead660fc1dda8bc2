package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.internal.DataLossRetention;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * Instances that a view knew, but that are missing without explanation after the cluster was replaced or lost its data.
 *
 * <p>Each is dropped after the time that {@link DataLossRetention} describes.
 *
 * <p>Confined to one thread.
 */
final class OrphanedInstances {

    private record Orphan(Instance instance, long untilNanos) {}

    private final Map<InstanceKey, Orphan> orphans = new HashMap<>();

    void add(Instance instance, long nowNanos) {
        Duration retention = Objects.requireNonNullElse(instance.spec().lease().ttl(), DataLossRetention.WITHOUT_TTL);
        orphans.putIfAbsent(instance.key(), new Orphan(instance, nowNanos + retention.toNanos()));
    }

    /** Removes an orphan, because the registry has reported the instance. */
    void resolve(InstanceKey key) {
        orphans.remove(key);
    }

    /** Removes all orphans, because the registry's state is authoritative again. */
    void clear() {
        orphans.clear();
    }

    void expire(long nowNanos) {
        orphans.values().removeIf(orphan -> nowNanos - orphan.untilNanos() >= 0);
    }

    /** Returns the time until the next orphan expires, or empty if there is none. */
    OptionalLong nanosLeft(long nowNanos) {
        return orphans.values().stream()
                .mapToLong(orphan -> Math.max(0, orphan.untilNanos() - nowNanos))
                .min();
    }

    boolean isEmpty() {
        return orphans.isEmpty();
    }

    Collection<Instance> instances() {
        return orphans.values().stream().map(Orphan::instance).toList();
    }
}
