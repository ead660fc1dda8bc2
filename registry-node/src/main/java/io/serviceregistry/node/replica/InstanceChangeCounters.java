package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the instance changes applied since this process started, by reason. Thread-safe. */
public final class InstanceChangeCounters implements ChangeSubscriber {
    private final Map<ChangeReason, LongAdder> byReason = new EnumMap<>(ChangeReason.class);

    InstanceChangeCounters() {
        for (ChangeReason reason : ChangeReason.values()) {
            byReason.put(reason, new LongAdder());
        }
    }

    @Override
    public void onChanges(List<ChangeSet> sets, CatalogView view) {
        sets.forEach(
                set -> set.changes().forEach(change -> counted(change.reason()).increment()));
    }

    /** Returns the number of instance changes with the given reason. */
    public long of(ChangeReason reason) {
        return counted(reason).sum();
    }

    private LongAdder counted(ChangeReason reason) {
        return Objects.requireNonNull(byReason.get(reason));
    }
}
