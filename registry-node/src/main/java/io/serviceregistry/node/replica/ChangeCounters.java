package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.change.ChangeSet;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts the instance changes applied since this process started, by reason. Thread-safe. */
public final class ChangeCounters {
    private final Map<ChangeReason, LongAdder> byReason = new EnumMap<>(ChangeReason.class);

    ChangeCounters() {
        for (ChangeReason reason : ChangeReason.values()) {
            byReason.put(reason, new LongAdder());
        }
    }

    void count(ChangeSet changes) {
        for (InstanceChange change : changes.changes()) {
            counted(change.reason()).increment();
        }
    }

    /** Returns the number of instance changes with the given reason. */
    public long of(ChangeReason reason) {
        return counted(reason).sum();
    }

    private LongAdder counted(ChangeReason reason) {
        return Objects.requireNonNull(byReason.get(reason));
    }
}
