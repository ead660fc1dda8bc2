package io.serviceregistry.node.protocol.eureka.model;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A least-recently-used cache that is bounded by the total size of its values. The caller chooses the unit: bytes, or 1 per entry.
 * Thread-safe.
 */
public final class LruCache<K, V> {
    private record Sized<V>(V value, long size) {}

    private final Map<K, Sized<V>> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long free;

    public LruCache(long maxSize) {
        this.free = maxSize;
    }

    public synchronized Optional<V> find(K key) {
        return Optional.ofNullable(entries.get(key)).map(Sized::value);
    }

    public synchronized void put(K key, V value, long size) {
        Sized<V> previous = entries.put(key, new Sized<>(value, size));
        free += (previous == null ? 0 : previous.size()) - size;
        for (Iterator<Sized<V>> oldest = entries.values().iterator(); free < 0; oldest.remove()) {
            free += oldest.next().size();
        }
    }
}
