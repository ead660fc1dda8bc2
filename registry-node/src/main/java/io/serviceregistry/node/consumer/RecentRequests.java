package io.serviceregistry.node.consumer;

import io.serviceregistry.node.consumer.RequestCounts.Key;
import io.serviceregistry.node.consumer.RequestCounts.Row;
import io.serviceregistry.node.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts this node's recent requests by caller and operation, in fixed memory. Thread-safe. Counting for a caller that has a counter takes
 * no lock and allocates nothing.
 *
 * <p>Each interval has a hash table whose buckets run the Space-Saving algorithm (Metwally, Agrawal and El Abbadi, 2005): in a full bucket,
 * a new key replaces the lowest counter and inherits its value. A key with more than a sixteenth of its bucket's requests therefore keeps
 * its counter, however many other keys there are. A request that races with the replacement of its counter may be lost.
 */
public final class RecentRequests {
    /** Number of intervals, which the node starts every 10 s. */
    static final int INTERVALS = 6;

    // With about 200 bytes for a counter and its key, all intervals together take at most 2.5 MiB.
    private static final int BUCKET_BITS = 7;
    private static final int BUCKET_SIZE = 16;
    static final int MAX_COUNTERS = BUCKET_SIZE << BUCKET_BITS;

    private static final class Counter {
        final Key key;
        final int hash;
        final long inherited;
        final LongAdder requests = new LongAdder();
        final LongAdder errors = new LongAdder();
        volatile String error = "";

        Counter(Key key, int hash, long inherited) {
            this.key = key;
            this.hash = hash;
            this.inherited = inherited;
        }

        long upperBound() {
            return inherited + requests.sum();
        }
    }

    /** The counters of one interval. Each bucket fills from its first slot. */
    private record Interval(long startNanos, AtomicReferenceArray<@Nullable Counter> slots) {
        Interval(long startNanos) {
            this(startNanos, new AtomicReferenceArray<>(MAX_COUNTERS));
        }

        Counter findOrAdd(String caller, String address, String protocol, String operation) {
            int hash = (caller.hashCode() * 961 + operation.hashCode()) * 961 + address.hashCode();
            // Fibonacci hashing spreads consecutive addresses evenly.
            int first = (hash * 0x9E3779B9 >>> (Integer.SIZE - BUCKET_BITS)) * BUCKET_SIZE;
            while (true) {
                int lowestSlot = first;
                Counter lowest = null;
                long lowestCount = Long.MAX_VALUE;
                for (int slot = first; slot < first + BUCKET_SIZE && lowestCount > 0; slot++) {
                    Counter counter = slots.get(slot);
                    if (counter != null
                            && counter.hash == hash
                            && counter.key.address().equals(address)
                            && counter.key.caller().equals(caller)
                            && counter.key.operation().equals(operation)
                            && counter.key.protocol().equals(protocol)) {
                        return counter;
                    }
                    // A counter that was just added may not have counted its first request yet.
                    long count = counter == null ? 0 : Math.max(1, counter.upperBound());
                    if (count < lowestCount) {
                        lowestSlot = slot;
                        lowest = counter;
                        lowestCount = count;
                    }
                }
                Counter added = new Counter(new Key(caller, address, protocol, operation), hash, lowestCount);
                if (slots.compareAndSet(lowestSlot, lowest, added)) {
                    return added;
                }
            }
        }

        RequestCounts counts(double periodSeconds) {
            List<Row> rows = new ArrayList<>();
            long maxReplaced = 0;
            long total = 0;
            for (int slot = 0; slot < MAX_COUNTERS; slot++) {
                Counter counter = slots.get(slot);
                if (counter != null) {
                    long errors = counter.errors.sum();
                    long requests = counter.requests.sum();
                    Key key = counter.key;
                    rows.add(new Row(
                            new Key(
                                    key.caller(),
                                    ConsumerProtocol.ipAddress(key.address()),
                                    key.protocol(),
                                    key.operation()),
                            requests,
                            requests / periodSeconds,
                            counter.inherited,
                            errors,
                            counter.error));
                    maxReplaced = Math.max(maxReplaced, counter.inherited);
                    total += counter.inherited + requests;
                }
            }
            return new RequestCounts(rows, maxReplaced, total / periodSeconds);
        }
    }

    private final Clock clock;

    /** The newest interval comes first. */
    private volatile List<Interval> intervals;

    public RecentRequests(Clock clock) {
        this.clock = clock;
        this.intervals = List.of(new Interval(clock.monotonicNanos()));
    }

    /** Counts a request. {@code error} is its outcome if it was rejected or has failed, and otherwise null. */
    public void count(String caller, String address, String protocol, String operation, @Nullable String error) {
        Counter counter = intervals.get(0).findOrAdd(caller, address, protocol, operation);
        counter.requests.increment();
        if (error != null) {
            counter.error = error;
            counter.errors.increment();
        }
    }

    /** Starts a new interval, and drops the oldest. Must be called by one thread at a time. */
    void startInterval() {
        intervals = Stream.concat(Stream.of(new Interval(clock.monotonicNanos())), intervals.stream())
                .limit(INTERVALS)
                .toList();
    }

    NodeConsumerReport report(String nodeId) {
        List<Interval> all = intervals;
        long millis = TimeUnit.NANOSECONDS.toMillis(
                clock.monotonicNanos() - all.get(all.size() - 1).startNanos());
        double seconds = Math.max(1, millis / 1e3);
        RequestCounts counts = RequestCounts.sum(
                all.stream().map(interval -> interval.counts(seconds)).toList(), RequestCounts.MAX_ROWS);
        return new NodeConsumerReport(nodeId, NodeConsumerReport.Coverage.COMPLETE, millis, List.of())
                .withRequests(counts);
    }
}
