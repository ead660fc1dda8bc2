package io.serviceregistry.node.watch;

import io.serviceregistry.node.watch.WatchMessage.Resync;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** Counters of watch activity since this node started. Thread-safe. */
public final class WatchCounters {
    private final LongAdder sent = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private final AtomicLongArray resyncs = new AtomicLongArray(Resync.Reason.values().length);

    void countSent() {
        sent.increment();
    }

    void countDropped() {
        dropped.increment();
    }

    void countResync(Resync.Reason reason) {
        resyncs.incrementAndGet(reason.ordinal());
    }

    public long sent() {
        return sent.sum();
    }

    /** Returns the number of watches closed because the watcher was too slow. */
    public long dropped() {
        return dropped.sum();
    }

    public long resyncs(Resync.Reason reason) {
        return resyncs.get(reason.ordinal());
    }
}
