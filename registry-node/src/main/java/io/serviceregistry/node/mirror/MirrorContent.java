package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The instances of a mirror, in the tables from which a {@link CatalogView} reads. Immutable.
 *
 * <p>A watch reports the effective override and the self-preservation flag of each instance, not the remote's tables. The tables are
 * therefore built per instance: an override is stored under the instance's key even if its own scope is wider, and a service is in
 * self-preservation while it has a preserved instance.
 *
 * @param preservedCounts the number of preserved instances of each service that has any
 * @param bytes the estimated heap size
 */
public record MirrorContent(
        TreePMap<ServiceKey, Service> services,
        TreePMap<OverrideScope, StatusOverride> overrides,
        TreePMap<Long, RecentLeaseExpiry> expiries,
        TreePMap<ServiceKey, SelfPreservationPeriod> preserved,
        TreePMap<ServiceKey, Integer> preservedCounts,
        int size,
        long bytes) {
    public static final MirrorContent EMPTY = new MirrorContent(
            TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), 0, 0);

    /** Heap size of a string apart from its characters. It dominates if an instance has many short tags or metadata entries. */
    private static final int STRING_BYTES = 48;

    /** Returns the estimated heap size of an instance. */
    static long bytesOf(InstanceView view) {
        InstanceSpec spec = view.instance().spec();
        int strings = 3
                + spec.requestedTags().size()
                + 2
                        * (spec.endpoints().size()
                                + spec.metadata().size()
                                + spec.checks().size());
        StatusOverride override = view.override();
        return InstanceSizeEstimator.of(view)
                + bytesOf(spec.key())
                + (long) STRING_BYTES * strings
                + (override == null
                        ? 0
                        : InstanceSizeEstimator.FIXED_BYTES
                                + override.reason().length()
                                + override.owner().length());
    }

    static long bytesOf(InstanceKey key) {
        return (long) key.service().namespace().length()
                + key.service().service().length()
                + key.instanceId().length();
    }

    /** Returns the instance, or null if there is none. */
    @Nullable
    InstanceView find(InstanceKey key) {
        Service service = services.get(key.service());
        Instance instance = service == null ? null : service.instances().get(key.instanceId());
        return instance == null ? null : viewOf(instance);
    }

    /** Returns all instances, sorted by key. */
    public Stream<InstanceView> instances() {
        return services.values().stream()
                .flatMap(service -> service.instances().values().stream())
                .map(this::viewOf);
    }

    /**
     * Returns a copy in which an instance was added, replaced, or removed if {@code after} is null. Another override or self-preservation
     * flag must come with a new {@link Instance} object, because readers detect changes by identity.
     */
    public MirrorContent with(InstanceKey key, @Nullable InstanceView after, long revision) {
        InstanceView before = find(key);
        ServiceKey name = key.service();
        Service service = services.getOrDefault(name, new Service(name, PersistentSortedMap.empty(), 0, 0));
        PersistentSortedMap<String, Instance> instances = after == null
                ? service.instances().minus(key.instanceId())
                : service.instances().plus(key.instanceId(), after.instance());
        int lapsed = service.lapsed() + lapsed(after) - lapsed(before);

        TreePMap<OverrideScope, StatusOverride> newOverrides = overrides;
        if (after != null && after.override() != null) {
            newOverrides = overrides.plus(OverrideScope.of(key), after.override());
        } else if (before != null && before.override() != null) {
            newOverrides = overrides.minus(OverrideScope.of(key));
        }
        MirrorContent changed = new MirrorContent(
                instances.isEmpty()
                        ? services.minus(name)
                        : services.plus(name, new Service(service.key(), instances, lapsed, revision)),
                newOverrides,
                expiries,
                preserved,
                preservedCounts,
                size + (after == null ? 0 : 1) - (before == null ? 0 : 1),
                bytes + (after == null ? 0 : bytesOf(after)) - (before == null ? 0 : bytesOf(before)));
        if (before != null && before.preserved()) {
            changed = changed.withPreserved(before.instance(), false);
        }
        return after != null && after.preserved() ? changed.withPreserved(after.instance(), true) : changed;
    }

    /**
     * Returns a copy in which each service was last modified at the revision of a snapshot, unless it is the same in {@code previous}. The
     * instances' own revisions would be too low, because a snapshot does not show when an instance was removed.
     */
    MirrorContent modifiedAt(long revision, MirrorContent previous) {
        TreePMap<ServiceKey, Service> stamped = services;
        for (Service service : services.values()) {
            Service old = previous.services.get(service.key());
            stamped = stamped.plus(
                    service.key(),
                    old != null
                                    && old.instances()
                                            .values(previous::viewOf)
                                            .equals(service.instances().values(this::viewOf))
                            ? old
                            : new Service(service.key(), service.instances(), service.lapsed(), revision));
        }
        return new MirrorContent(stamped, overrides, expiries, preserved, preservedCounts, size, bytes);
    }

    CatalogView toView(RemotePosition at) {
        StateImage empty = StateImage.empty();
        return new CatalogView(new StateImage(
                new StateImage.Scalars(
                        0,
                        0,
                        at.revision(),
                        at.timeMillis(),
                        1,
                        0,
                        0,
                        0,
                        empty.scalars().settings(),
                        empty.featureLevel(),
                        at.bootstrapId(),
                        0),
                services,
                size,
                empty.hosts(),
                empty.leases(),
                empty.replacedLeases(),
                overrides,
                empty.weightOverrides(),
                expiries,
                preserved,
                empty.clients(),
                empty.comparison(),
                empty.access(),
                empty.history(),
                empty.locks(),
                empty.keys(),
                empty.federation(),
                empty.quotas(),
                0));
    }

    private MirrorContent withPreserved(Instance instance, boolean added) {
        ServiceKey name = instance.key().service();
        long leaseId = instance.leaseId();
        int count = preservedCounts.getOrDefault(name, 0) + (added ? 1 : -1);
        return new MirrorContent(
                services,
                overrides,
                added
                        ? expiries.plus(leaseId, new RecentLeaseExpiry(leaseId, name, Long.MAX_VALUE, false, ""))
                        : expiries.minus(leaseId),
                count > 0
                        ? preserved.plus(
                                name, new SelfPreservationPeriod(name, Long.MAX_VALUE, SelfPreservationPeriod.ALL))
                        : preserved.minus(name),
                count > 0 ? preservedCounts.plus(name, count) : preservedCounts.minus(name),
                size,
                bytes);
    }

    private InstanceView viewOf(Instance instance) {
        return new InstanceView(
                instance,
                overrides.get(OverrideScope.of(instance.key())),
                instance.expired()
                        && preserved.containsKey(instance.key().service())
                        && expiries.containsKey(instance.leaseId()));
    }

    private static int lapsed(@Nullable InstanceView view) {
        return view != null && view.instance().expired() ? 1 : 0;
    }
}
