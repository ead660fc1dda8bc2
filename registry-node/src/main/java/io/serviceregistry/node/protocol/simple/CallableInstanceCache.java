package io.serviceregistry.node.protocol.simple;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.InstanceRowCache;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import java.util.List;
import java.util.Optional;

/** Caches the instances of each lookup that have an address and receive traffic, and patches them when the service changes. Thread-safe. */
final class CallableInstanceCache {
    /** Enough for about 50,000 typical instances. */
    private static final long MAX_BYTES = 32 << 20;

    /** Instances sorted by id, none of which weighs more than {@code weightBound}. */
    record Candidates(List<InstanceView> byId, long weightBound) {}

    private record Key(String remoteName, ServiceKey service, InstanceSelector selector) {}

    /** The group of the instances whose weight is below a power of two, and at least half of it. */
    private record WeightClass(long bound) {}

    private final InstanceRowCache<Key, InstanceView> cache =
            new InstanceRowCache<>(MAX_BYTES, key -> key.selector().heapBytes());

    Candidates of(AuthorizedReadView from, ServiceKey service, InstanceSelector selector) {
        InstanceRows<InstanceView> rows = cache.get(
                new Key(from.origin().remoteName(), service, selector),
                from.view(),
                service,
                instance -> row(instance, selector));
        long weightBound = 1;
        for (Object group : rows.groups()) {
            if (group instanceof WeightClass weights) {
                weightBound = Math.max(weightBound, weights.bound());
            }
        }
        return new Candidates(TrafficGroup.select(List.of(rows)), weightBound);
    }

    private static Optional<InstanceRows.Row<InstanceView>> row(InstanceView instance, InstanceSelector selector) {
        InstanceSpec spec = instance.instance().spec();
        if (!instance.isOffered() || !SimpleInstanceJson.hasAddress(instance) || !selector.matches(spec)) {
            return Optional.empty();
        }
        WeightClass weights = new WeightClass(2L * Integer.highestOneBit(spec.weight()));
        return Optional.of(new InstanceRows.Row<>(
                instance, List.of(TrafficGroup.of(instance), weights), InstanceSizeEstimator.of(instance)));
    }
}
