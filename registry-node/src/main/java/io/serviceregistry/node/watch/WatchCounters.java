package io.serviceregistry.node.watch;

import io.serviceregistry.node.watch.WatchMessage.Resync;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counters of watch activity since this node started. Thread-safe. */
public final class WatchCounters {
    private final LongAdder sent = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final Map<Resync.Reason, LongAdder> resyncs = new EnumMap<>(Resync.Reason.class);

    WatchCounters() {
        for (Resync.Reason reason : Resync.Reason.values()) {
            resyncs.put(reason, new LongAdder());
        }
    }

    void countSent() {
        sent.increment();
    }

    void countDropped() {
        dropped.increment();
    }

    void countResync(Resync.Reason reason) {
        counted(reason).increment();
    }

    /** Returns the number of watch messages sent, of any type. */
    public long sent() {
        return sent.sum();
    }

    /** Returns the number of watches closed because the watcher was too slow. */
    public long dropped() {
        return dropped.sum();
    }

    /** Returns the number of times that a watcher was resynced with a snapshot for the given reason. */
    public long resyncs(Resync.Reason reason) {
        return counted(reason).sum();
    }

    private LongAdder counted(Resync.Reason reason) {
        return Objects.requireNonNull(resyncs.get(reason));
    }
}
