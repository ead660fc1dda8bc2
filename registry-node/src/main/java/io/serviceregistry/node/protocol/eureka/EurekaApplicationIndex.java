package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.protocol.common.WeightUnit;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaRegion;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The listed instances of a service or application by status and time of change. Immutable, and retains no instance. */
record EurekaApplicationIndex(
        InstanceRows<ModifiedInstance> rows,
        PersistentSortedMap<ModifiedInstance, ModifiedInstance> newestFirst,
        int weightMisfits) {
    static final EurekaApplicationIndex EMPTY =
            new EurekaApplicationIndex(InstanceRows.empty(), PersistentSortedMap.empty(), 0);

    /** Approximate heap size of a {@link ModifiedInstance} and its place in {@link #newestFirst}. */
    private static final int INSTANCE_BYTES = 56;

    /** The group of the instances with the same {@link WeightUnit#misfits}. */
    private record Misfits(int units) {}

    /** An instance id and the registry time of the instance's last change. The newest sorts first. */
    record ModifiedInstance(String id, long atMillis) implements Comparable<ModifiedInstance> {
        @Override
        public int compareTo(ModifiedInstance other) {
            return atMillis == other.atMillis ? id.compareTo(other.id) : Long.compare(other.atMillis, atMillis);
        }
    }

    EurekaApplicationIndex patch(List<ServiceView.ChangedInstance> changes, EurekaRegion region) {
        InstanceRows<ModifiedInstance> patched = rows.patch(
                changes,
                view -> EurekaListEntry.isListable(view) && region.lists(view)
                        ? Optional.of(row(view))
                        : Optional.empty());
        PersistentSortedMap<ModifiedInstance, ModifiedInstance> byTime = newestFirst;
        for (ServiceView.ChangedInstance change : changes) {
            var without = rows.find(change.id()).map(byTime::minus).orElse(byTime);
            byTime = patched.find(change.id())
                    .map(added -> without.plus(added, added))
                    .orElse(without);
        }
        int misfits = 0;
        for (Object group : patched.groups()) {
            misfits |= group instanceof Misfits unfit ? unfit.units() : 0;
        }
        return new EurekaApplicationIndex(patched, byTime, misfits);
    }

    /** Adds a service whose name differs only in case. Its instances hide those with the same id, whose weights still count. */
    EurekaApplicationIndex plus(ServiceView service, EurekaRegion region) {
        EurekaApplicationIndex merged = patch(
                service.instances().stream()
                        .filter(view -> EurekaListEntry.isListable(view) && region.lists(view))
                        .map(view -> new ServiceView.ChangedInstance(
                                view.instance().key().instanceId(), view))
                        .toList(),
                region);
        return new EurekaApplicationIndex(merged.rows, merged.newestFirst, weightMisfits | merged.weightMisfits);
    }

    /** Returns the registry weight that is listed as 1; see {@link EurekaListEntry}. */
    int weightUnit() {
        return WeightUnit.largest(weightMisfits);
    }

    /** Returns the retained instances, which are healthy if no other is. */
    List<ModifiedInstance> preserved() {
        return rows.in(TrafficGroup.PRESERVED);
    }

    /** Returns true if the {@link #preserved} instances receive no traffic. */
    boolean excludesPreserved() {
        return !preserved().isEmpty()
                && rows.count(EurekaStatus.UP) > preserved().size();
    }

    EurekaStatusCounts counts(EurekaRegion region) {
        EurekaStatusCounts counts = new EurekaStatusCounts();
        for (EurekaStatus status : EurekaStatus.values()) {
            counts.add(status, rows.count(status));
        }
        if (excludesPreserved()) {
            counts.add(EurekaStatus.UP, -preserved().size());
            counts.add(EurekaStatus.DOWN, region.listsUnhealthy() ? preserved().size() : 0);
        }
        return counts;
    }

    List<ModifiedInstance> modifiedSince(long sinceMillis) {
        return newestFirst.values().stream()
                .takeWhile(each -> each.atMillis() >= sinceMillis)
                .toList();
    }

    private static InstanceRows.Row<ModifiedInstance> row(InstanceView view) {
        List<Object> groups = new ArrayList<>(List.of(EurekaListEntry.statusOf(view)));
        int misfits = EurekaListEntry.weightMisfits(view);
        if (misfits != 0) {
            groups.add(new Misfits(misfits));
        }
        if (TrafficGroup.of(view) == TrafficGroup.PRESERVED) {
            groups.add(TrafficGroup.PRESERVED);
        }
        Instance instance = view.instance();
        return new InstanceRows.Row<>(
                new ModifiedInstance(instance.key().instanceId(), instance.modifiedAtMillis()),
                List.copyOf(groups),
                INSTANCE_BYTES);
    }
}
