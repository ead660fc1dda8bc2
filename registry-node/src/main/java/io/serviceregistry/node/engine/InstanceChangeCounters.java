package io.serviceregistry.node.engine;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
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
    private final LongAdder leaseExpiries = new LongAdder();

    InstanceChangeCounters() {
        for (ChangeReason reason : ChangeReason.values()) {
            byReason.put(reason, new LongAdder());
        }
    }

    @Override
    public void onChanges(List<ChangeSet> sets, CatalogView view) {
        for (ChangeSet set : sets) {
            for (InstanceChange change : set.changes()) {
                counted(change.reason()).increment();
                if (change.isLeaseExpiry()) {
                    leaseExpiries.increment();
                }
            }
        }
    }

    /** Returns the number of lease expiries, including those that removed their instance at once. */
    public long leaseExpiries() {
        return leaseExpiries.sum();
    }

    /** Returns the number of instance changes with the given reason. */
    public long of(ChangeReason reason) {
        return counted(reason).sum();
    }

    private LongAdder counted(ChangeReason reason) {
        return Objects.requireNonNull(byReason.get(reason));
    }
}
