package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Instances that a view knew, but that are missing without explanation after the cluster was replaced or lost its data.
 *
 * <p>A live client finds its lease unknown at the next renewal and registers again, so an orphan is dropped after its TTL. An orphan
 * without a TTL never expires, because nothing renews it and its absence proves nothing.
 *
 * <p>Confined to one thread.
 */
final class OrphanedInstances {

    private record Orphan(Instance instance, long untilNanos, boolean neverExpires) {}

    private final Map<InstanceKey, Orphan> orphans = new HashMap<>();

    void add(Instance instance, long nowNanos) {
        Duration ttl = instance.spec().lease().ttl();
        long until = ttl == null ? nowNanos : nowNanos + ttl.toNanos();
        orphans.putIfAbsent(instance.key(), new Orphan(instance, until, ttl == null));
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
        orphans.values().removeIf(orphan -> !orphan.neverExpires() && nowNanos - orphan.untilNanos() >= 0);
    }

    /** Returns the time until the next orphan expires, or empty if none will. */
    OptionalLong nanosLeft(long nowNanos) {
        return orphans.values().stream()
                .filter(orphan -> !orphan.neverExpires())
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
