package io.serviceregistry.node.core.kv.state;

import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.kv.KeyRevision;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** The revisions at which keys, or keys below a prefix, were deleted. Beyond its capacity, the oldest are evicted. */
final class TombstoneTable {
    private final int capacity;
    private final FingerprintedMap<QualifiedName, KeyRevision> byKey;
    private final NavigableSet<KeyRevision> byAge;
    private final Consumer<KeyRevision> onEvicted;

    TombstoneTable(
            int kind, int capacity, TreePMap<QualifiedName, KeyRevision> tombstones, Consumer<KeyRevision> onEvicted) {
        this.capacity = capacity;
        this.byKey = new FingerprintedMap<>(kind, tombstones);
        this.byAge = new TreeSet<>(tombstones.values());
        this.onEvicted = onEvicted;
    }

    /** Adds a tombstone, unless the table has a later one for the same key. Does not evict. */
    void add(KeyRevision tombstone) {
        KeyRevision previous = byKey.find(tombstone.key());
        if (previous == null || previous.revision() < tombstone.revision()) {
            remove(tombstone.key());
            byKey.put(tombstone.key(), tombstone);
            byAge.add(tombstone);
        }
    }

    /** Removes and returns the tombstone of a key, or returns null if there is none. */
    @Nullable
    KeyRevision remove(QualifiedName key) {
        KeyRevision removed = byKey.find(key);
        if (removed != null) {
            byKey.remove(key);
            byAge.remove(removed);
        }
        return removed;
    }

    /** Evicts the oldest tombstones until the table is within its capacity. The eviction callback may add others. */
    void trim() {
        while (byKey.size() > capacity) {
            KeyRevision oldest = byAge.first();
            remove(oldest.key());
            onEvicted.accept(oldest);
        }
    }

    TreePMap<QualifiedName, KeyRevision> map() {
        return byKey.map();
    }

    long sum() {
        return byKey.sum();
    }
}
