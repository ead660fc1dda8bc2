package io.serviceregistry.node.eureka;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A least-recently-used cache that is bounded by the total size of its values. The caller chooses the unit: bytes, or 1 per entry.
 * Thread-safe.
 */
final class Kept<K, V> {
    private record Sized<V>(V value, long size) {}

    private final Map<K, Sized<V>> byUse = new LinkedHashMap<>(16, 0.75f, true);
    private long free;

    Kept(long maxSize) {
        this.free = maxSize;
    }

    synchronized Optional<V> find(K key) {
        return Optional.ofNullable(byUse.get(key)).map(Sized::value);
    }

    synchronized void put(K key, V value, long size) {
        Sized<V> former = byUse.put(key, new Sized<>(value, size));
        free += (former == null ? 0 : former.size()) - size;
        for (Iterator<Sized<V>> oldest = byUse.values().iterator(); free < 0; oldest.remove()) {
            free += oldest.next().size();
        }
    }
}
