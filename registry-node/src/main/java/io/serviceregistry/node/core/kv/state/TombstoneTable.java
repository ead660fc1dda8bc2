package io.serviceregistry.node.core.kv.state;

import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.kv.KeyRevision;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The revisions at which keys, or keys below a prefix, were deleted. Bounded by eviction. */
final class TombstoneTable {
    private final int capacity;
    private final FingerprintedMap<QualifiedName, KeyRevision> byKey;
    private final NavigableSet<KeyRevision> evictable;
    private final Consumer<KeyRevision> onEvicted;

    TombstoneTable(
            int kind,
            int capacity,
            Comparator<KeyRevision> evictionOrder,
            TreePMap<QualifiedName, KeyRevision> tombstones,
            Consumer<KeyRevision> onEvicted) {
        this.capacity = capacity;
        this.byKey = new FingerprintedMap<>(kind, tombstones);
        this.evictable = new TreeSet<>(evictionOrder);
        evictable.addAll(tombstones.values());
        this.onEvicted = onEvicted;
    }

    /** Adds a tombstone, unless the table has a later one for the same key. Does not evict. */
    void add(KeyRevision tombstone) {
        KeyRevision previous = byKey.find(tombstone.key());
        if (previous == null || previous.revision() < tombstone.revision()) {
            remove(tombstone.key());
            byKey.put(tombstone.key(), tombstone);
            evictable.add(tombstone);
        }
    }

    /** Removes and returns the tombstone of a key, or returns null if there is none. */
    @Nullable
    KeyRevision remove(QualifiedName key) {
        KeyRevision removed = byKey.find(key);
        if (removed != null) {
            byKey.remove(key);
            evictable.remove(removed);
        }
        return removed;
    }

    /** Evicts tombstones until the table is within its capacity. The eviction callback may add others. */
    void trim() {
        while (byKey.size() > capacity) {
            KeyRevision first = evictable.first();
            remove(first.key());
            onEvicted.accept(first);
        }
    }

    TreePMap<QualifiedName, KeyRevision> map() {
        return byKey.map();
    }

    long sum() {
        return byKey.sum();
    }
}
