package io.serviceregistry.node.feed;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Waiting requests, grouped by the key that they wait for. Each holds a slot until its future completes. Thread-safe. */
public final class WaiterIndex<K> {
    private final FairSlotPool<CompletableFuture<Void>> slots;
    private final Map<K, Set<CompletableFuture<Void>>> byKey;

    /** Creates an index in the empty map {@code byKey}. The caller may search that map while it holds the lock of this index. */
    public WaiterIndex(FairSlotPool<CompletableFuture<Void>> slots, Map<K, Set<CompletableFuture<Void>>> byKey) {
        this.slots = slots;
        this.byKey = byKey;
    }

    /** Adds a waiter, or returns empty if all slots are in use and the caller has its fair share. */
    public Optional<CompletableFuture<Void>> add(String caller, K key) {
        CompletableFuture<Void> waiter = new CompletableFuture<>();
        if (!slots.tryAdd(caller, waiter)) {
            return Optional.empty();
        }
        synchronized (this) {
            byKey.computeIfAbsent(key, first -> new LinkedHashSet<>()).add(waiter);
        }
        var unused = waiter.whenComplete((done, failure) -> {
            slots.remove(caller, waiter);
            synchronized (this) {
                byKey.computeIfPresent(key, (same, all) -> all.remove(waiter) && all.isEmpty() ? null : all);
            }
        });
        return Optional.of(waiter);
    }

    public synchronized List<K> keys() {
        return List.copyOf(byKey.keySet());
    }

    public synchronized List<CompletableFuture<Void>> waitersOf(K key) {
        return List.copyOf(byKey.getOrDefault(key, Set.of()));
    }
}
