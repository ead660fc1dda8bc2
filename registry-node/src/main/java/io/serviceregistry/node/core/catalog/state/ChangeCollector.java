package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the instance changes of the current command. It records each instance's state before its first modification and reads the final state at the end, so that several modifications by one command become one change. */
final class ChangeCollector {
    private final InstanceCatalog catalog;
    private final OverrideTable overrides;
    private final SelfPreservation preservation;
    private final SortedMap<InstanceKey, Touched> touched = new TreeMap<>();

    /** The complete changes, in key order. Empty unless {@link #touched} is. */
    private List<InstanceChange> complete = new ArrayList<>();

    private record Touched(@Nullable InstanceView before, ChangeReason reason) {}

    ChangeCollector(InstanceCatalog catalog, OverrideTable overrides, SelfPreservation preservation) {
        this.catalog = catalog;
        this.overrides = overrides;
        this.preservation = preservation;
    }

    /** Records that an instance is about to change. */
    void touch(InstanceKey key, ChangeReason reason) {
        touch(key, find(key), reason);
    }

    /** Records a change whose result is known. If a command makes only such changes, in key order, no instance is looked up again. */
    void add(InstanceChange change) {
        if (touched.isEmpty()
                && (complete.isEmpty()
                        || complete.get(complete.size() - 1).key().compareTo(change.key()) < 0)) {
            complete.add(change);
        } else {
            touch(change.key(), change.before(), change.reason());
        }
    }

    /** Records a change with the given previous state, which is null if the instance did not exist. */
    void touch(InstanceKey key, @Nullable InstanceView before, ChangeReason reason) {
        complete.forEach(change -> touched.put(change.key(), new Touched(change.before(), change.reason())));
        complete.clear();
        Touched first = touched.get(key);
        if (first == null) {
            touched.put(key, new Touched(before, reason));
        } else if (reason != ChangeReason.HELD) {
            touched.put(key, new Touched(first.before(), reason));
        }
    }

    /** Returns the collected changes in key order, and resets the collector for the next command. */
    List<InstanceChange> drain() {
        if (!complete.isEmpty()) {
            List<InstanceChange> changes = complete;
            complete = new ArrayList<>();
            return changes;
        }
        if (touched.isEmpty()) {
            return List.of();
        }
        List<InstanceChange> changes = new ArrayList<>(touched.size());
        touched.forEach(
                (key, first) -> changes.add(new InstanceChange(key, first.before(), find(key), first.reason())));
        touched.clear();
        return changes;
    }

    private @Nullable InstanceView find(InstanceKey key) {
        Instance instance = catalog.find(key);
        return instance == null ? null : view(instance);
    }

    InstanceView view(Instance instance) {
        return view(instance, overrides.map());
    }

    InstanceView view(Instance instance, NavigableMap<OverrideScope, StatusOverride> assumed) {
        return viewWith(instance, StatusOverride.effectiveFor(assumed, instance));
    }

    InstanceView viewWith(Instance instance, @Nullable StatusOverride effective) {
        return new InstanceView(instance, effective, preservation.retains(instance));
    }
}
