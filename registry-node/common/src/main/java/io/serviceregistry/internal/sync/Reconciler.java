package io.serviceregistry.internal.sync;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the copies in a target system equal to the originals in a source system; a two-way bridge uses two reconcilers. Each round compares
 * the current state of both systems, so a new process needs no state from the previous one. Blocking and not thread-safe.
 *
 * <ul>
 *   <li>Only originals are copied, so a copy never returns to its source.
 *   <li>Only copies are replaced or removed. An original in the target blocks the copy with the same key.
 *   <li>Keys that either read did not cover are left unchanged.
 *   <li>If the source may have lost its data, removals are deferred for the refill timeout.
 *   <li>A rejected write does not block the others, and is retried with {@link Backoff}, or at once if the instance changes.
 * </ul>
 *
 * @param <K> the key of an instance in the target
 * @param <S> an instance in the source
 * @param <T> an instance in the target
 */
public final class Reconciler<K, S, T> {
    /** How long an emptied source gets to be refilled. Consul's agents resync every minute, or every three in a cluster of 512 agents. */
    public static final Duration REFILL_TIMEOUT = Duration.ofMinutes(5);

    /**
     * How long a copy in the registry keeps its status if its original cannot be read. Long enough to repair a bridge, whose failure says
     * nothing about the instances.
     */
    public static final Duration MAX_COPY_AGE = Duration.ofHours(1);

    /**
     * Reads and writes the two systems for a reconciler. A method throws if a system is unavailable; a failed read must never return an
     * empty inventory. A write reports each instance that the target rejects, with the reason, to {@code rejected}.
     */
    public interface Adapter<K, S, T> {
        SyncInventory<K, S> source() throws IOException;

        SyncInventory<K, T> target() throws IOException;

        boolean isUpToDate(T copy, S original);

        /** Creates or replaces the copies of these originals, with the ownership mark. */
        void put(Map<K, S> originals, BiConsumer<K, String> rejected) throws IOException;

        void remove(Map<K, T> copies, BiConsumer<K, String> rejected) throws IOException;

        /**
         * Returns true if the source may have lost its data, given that it lacks the originals of {@code missing} out of all {@code copies}.
         * Called after both reads, so that a loss during a read is detected too. The default suits a source that cannot lose data.
         */
        default boolean suspectsDataLoss(int missing, int copies) throws IOException {
            return false;
        }

        /** Ends a suspicion of data loss, after the timeout or if nothing is missing. Returns false if removals must keep waiting. */
        default boolean trustSource() throws IOException {
            return true;
        }
    }

    private interface Write<K, V> {
        void run(Map<K, V> instances, BiConsumer<K, String> rejected) throws IOException;
    }

    private record Rejection(Object instance, String reason, Backoff backoff) {}

    private final LongSupplier monotonicNanos;
    private final Duration refillTimeout;
    private final Map<K, Rejection> rejections = new LinkedHashMap<>();
    private @Nullable Long suspectedAtNanos;

    /** Creates a reconciler with the default {@link #REFILL_TIMEOUT}. */
    public Reconciler(LongSupplier monotonicNanos) {
        this(monotonicNanos, REFILL_TIMEOUT);
    }

    public Reconciler(LongSupplier monotonicNanos, Duration refillTimeout) {
        this.monotonicNanos = monotonicNanos;
        this.refillTimeout = refillTimeout;
    }

    /** Runs one round, and returns a description of each difference that remains. */
    public List<String> reconcile(Adapter<K, S, T> adapter) throws IOException {
        try {
            return runRound(adapter);
        } catch (IOException | RuntimeException e) {
            reset();
            throw e;
        }
    }

    /** Restarts the refill timeout. Must be called if rounds were skipped, because the source may have lost its data again meanwhile. */
    public void reset() {
        suspectedAtNanos = null;
    }

    private List<String> runRound(Adapter<K, S, T> adapter) throws IOException {
        SyncInventory<K, S> source = adapter.source();
        SyncInventory<K, T> target = adapter.target();
        Predicate<K> writable = key ->
                source.covers(key) && target.covers(key) && !target.originals().containsKey(key);
        Map<K, S> puts = filter(source.originals(), (key, original) -> {
            T copy = target.copies().get(key);
            return writable.test(key) && (copy == null || !adapter.isUpToDate(copy, original));
        });
        Map<K, T> missing =
                filter(target.copies(), (key, copy) -> !source.originals().containsKey(key));
        boolean deferred = defersRemovals(adapter, missing.size(), target);
        Map<K, T> removals = filter(missing, (key, copy) -> !deferred && writable.test(key));
        rejections.keySet().removeIf(key -> !puts.containsKey(key) && !removals.containsKey(key));
        try {
            write(puts, adapter::put); // first, so that an instance whose key changed is never absent
        } finally {
            write(removals, adapter::remove);
        }
        List<String> problems = new ArrayList<>();
        rejections.forEach((key, rejection) -> problems.add(key + ": " + rejection.reason()));
        if (deferred) {
            problems.add("removals, which are deferred because the source may have lost its data");
        }
        return problems;
    }

    private boolean defersRemovals(Adapter<K, S, T> adapter, int missing, SyncInventory<K, T> target)
            throws IOException {
        if (adapter.suspectsDataLoss(missing, target.copies().size())) {
            long sinceNanos = Objects.requireNonNullElse(suspectedAtNanos, monotonicNanos.getAsLong());
            suspectedAtNanos = sinceNanos;
            // A partial read of either side proves nothing, so copies that it hides count as missing.
            boolean refilling = (missing > 0 || target.unread() != null)
                    && monotonicNanos.getAsLong() - sinceNanos < refillTimeout.toNanos();
            if (refilling || !adapter.trustSource()) {
                return true;
            }
        }
        reset();
        return false;
    }

    private <V> void write(Map<K, V> instances, Write<K, V> write) throws IOException {
        long nowNanos = monotonicNanos.getAsLong();
        Map<K, V> due = filter(instances, (key, instance) -> {
            Rejection last = rejections.get(key);
            return last == null
                    || !last.instance().equals(instance)
                    || last.backoff().isDue(nowNanos);
        });
        Map<K, String> reasons = new HashMap<>();
        write.run(due, reasons::put);
        due.forEach((key, instance) -> rejections.compute(key, (any, last) -> {
            String reason = reasons.get(key);
            return reason == null
                    ? null
                    : new Rejection(instance, reason, Backoff.after(last == null ? null : last.backoff(), nowNanos));
        }));
    }

    private <V> Map<K, V> filter(Map<K, V> instances, BiPredicate<K, V> wanted) {
        Map<K, V> matching = new LinkedHashMap<>(instances);
        matching.entrySet().removeIf(entry -> !wanted.test(entry.getKey(), entry.getValue()));
        return matching;
    }
}
