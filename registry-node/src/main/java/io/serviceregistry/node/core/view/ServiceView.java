package io.serviceregistry.node.core.view;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.state.StateImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A service with everything that determines how readers see its instances: their specs, the status overrides and the self-preservation
 * state. Does not include leases. Immutable and thread-safe.
 *
 * <p>Apply and the mirrors replace an {@link Instance} object whenever its effective override or self-preservation flag changes. Two views
 * are therefore compared by their instance objects alone.
 */
public final class ServiceView {
    /** An instance that differs between two views. {@code current} is null if the instance is no longer registered. */
    public record ChangedInstance(String id, @Nullable InstanceView current) {}

    private final Service service;
    private final TreePMap<OverrideScope, StatusOverride> overrides;
    private final boolean preserved;
    /** The recorded lease expiries. Empty unless the service is in self-preservation, because they have no effect on reads otherwise. */
    private final TreePMap<Long, RecentLeaseExpiry> expiries;

    ServiceView(StateImage image, Service service) {
        this.service = service;
        this.overrides = image.overrides();
        this.preserved = image.preserved().containsKey(service.key());
        this.expiries = preserved ? image.expiries() : TreePMap.empty();
    }

    /** Returns true if the service is in self-preservation. */
    public boolean preserved() {
        return preserved;
    }

    /** Returns the service's instances, sorted by id. */
    public List<InstanceView> instances() {
        Collection<Instance> instances = service.instances().values();
        List<InstanceView> views = new ArrayList<>(instances.size());
        instances.forEach(instance -> views.add(view(instance)));
        return views;
    }

    Iterator<InstanceView> iterator() {
        return service.instances().values().stream().map(this::view).iterator();
    }

    /** Returns the instance regardless of its status, or empty if it is not registered. */
    public Optional<InstanceView> find(String instanceId) {
        return Optional.ofNullable(service.instances().get(instanceId)).map(this::view);
    }

    /**
     * Returns true if both views consist of the same immutable objects, and so show the same instances in the same state. False does not
     * imply a difference, because equal objects may have been created twice.
     */
    @SuppressWarnings("ReferenceEquality")
    public boolean isIdenticalTo(ServiceView other) {
        return service == other.service && preserved == other.preserved;
    }

    /** Returns the argument for a later call of {@link #changesSince}. Unlike this view, it retains no data of other services. */
    public PersistentSortedMap<String, Instance> version() {
        return service.instances();
    }

    /**
     * Returns the changes that lead from another {@link #version} to this view, sorted by id, in logarithmic time per change. The version may
     * be older, newer or empty. If it is unrelated, as after the restore of a snapshot, all instances of both count as changed.
     */
    public List<ChangedInstance> changesSince(PersistentSortedMap<String, Instance> version) {
        List<ChangedInstance> changes = new ArrayList<>();
        service.instances()
                .forEachDifference(
                        version,
                        (id, instance) ->
                                changes.add(new ChangedInstance(id, instance == null ? null : view(instance))));
        return changes;
    }

    private InstanceView view(Instance instance) {
        boolean retained = preserved && instance.expired() && expiries.containsKey(instance.leaseId());
        return new InstanceView(instance, StatusOverride.effectiveFor(overrides, instance), retained);
    }
}
