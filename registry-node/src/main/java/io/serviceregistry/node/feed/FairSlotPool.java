package io.serviceregistry.node.feed;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A fixed number of slots with max-min fairness between callers. One caller may use all slots while no other needs them. If none is free, a
 * caller displaces the oldest entry of the caller that has the most. Thread-safe.
 */
public final class FairSlotPool<T> {
    private final int max;
    private final Consumer<T> onDisplaced;
    private final Map<String, Set<T>> byCaller = new LinkedHashMap<>();
    private volatile int size; // written under the lock

    /**
     * @param onDisplaced cancels an entry that has lost its slot; called without holding the lock
     */
    public FairSlotPool(int max, Consumer<T> onDisplaced) {
        this.max = max;
        this.onDisplaced = onDisplaced;
    }

    /** Acquires a slot for an entry. Returns false if no slot is free and the caller already has its fair share. */
    public boolean tryAdd(String caller, T entry) {
        T displaced = null;
        synchronized (this) {
            if (size == max) {
                Set<T> most = byCaller.values().stream()
                        .max(Comparator.comparingInt(Set::size))
                        .orElseThrow();
                if (most.size() <= byCaller.getOrDefault(caller, Set.of()).size() + 1) {
                    return false;
                }
                displaced = most.iterator().next();
                most.remove(displaced);
            } else {
                size = size + 1;
            }
            byCaller.computeIfAbsent(caller, first -> new LinkedHashSet<>()).add(entry);
        }
        if (displaced != null) {
            onDisplaced.accept(displaced);
        }
        return true;
    }

    /** Frees the slot of an entry, unless it was displaced. */
    public synchronized void remove(String caller, T entry) {
        Set<T> own = byCaller.get(caller);
        if (own != null && own.remove(entry)) {
            size = size - 1;
            if (own.isEmpty()) {
                byCaller.remove(caller);
            }
        }
    }

    public int size() {
        return size;
    }
}
