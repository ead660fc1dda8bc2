package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.internal.model.ClientInstanceMapper;
import io.serviceregistry.client.internal.model.InstanceProtoEncoder;
import io.serviceregistry.internal.DataLossRetention;
import io.serviceregistry.internal.SelectorSyntax;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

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

    /** Retains an instance without the exclusive tags that it held, which the registry may give to another one, if the selector still matches. */
    void add(Instance known, String selector, long nowNanos) {
        Instance instance = known.spec().holdsExclusiveTag() ? withoutHeldTags(known) : known;
        InstanceSpec spec = instance.spec();
        if (known.spec().holdsExclusiveTag()
                && !SelectorSyntax.parse(selector).stream()
                        .allMatch(term -> term.matches(spec.tags(), spec.zone(), spec.metadata()))) {
            return;
        }
        Duration retention = Objects.requireNonNullElse(spec.lease().ttl(), DataLossRetention.WITHOUT_TTL);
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

    private static Instance withoutHeldTags(Instance holder) {
        Set<String> tags = new LinkedHashSet<>(holder.spec().tags());
        tags.removeAll(holder.spec().exclusiveTags());
        var wire = InstanceProtoEncoder.of(holder).toBuilder();
        wire.getSpecBuilder().clearTags().addAllTags(tags);
        return ClientInstanceMapper.instance(wire.build());
    }
}
