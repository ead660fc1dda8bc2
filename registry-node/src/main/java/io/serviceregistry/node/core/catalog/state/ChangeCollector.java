package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects the instance changes of one command. It records each instance's state before its first modification and reads the final state at
 * the end, so that several modifications by one command become one change.
 */
final class ChangeCollector {
    private record Touched(@Nullable InstanceView before, ChangeReason reason) {}

    private final SortedMap<InstanceKey, Touched> touched = new TreeMap<>();

    /** Records that an instance is about to change. {@code before} is null if the instance does not exist. */
    void touch(InstanceKey key, @Nullable InstanceView before, ChangeReason reason) {
        Touched first = touched.get(key);
        if (first == null) {
            touched.put(key, new Touched(before, reason));
        } else if (reason != ChangeReason.HELD) {
            touched.put(key, new Touched(first.before(), reason));
        }
    }

    boolean isEmpty() {
        return touched.isEmpty();
    }

    /** Returns the collected changes, using {@code now} to look up the current state of each instance. */
    ChangeSet changes(long revision, long timeMillis, Function<InstanceKey, @Nullable InstanceView> now) {
        List<InstanceChange> changes = new ArrayList<>(touched.size());
        for (Map.Entry<InstanceKey, Touched> entry : touched.entrySet()) {
            InstanceKey key = entry.getKey();
            changes.add(new InstanceChange(
                    key,
                    entry.getValue().before(),
                    now.apply(key),
                    entry.getValue().reason()));
        }
        return new ChangeSet(revision, timeMillis, changes);
    }
}
