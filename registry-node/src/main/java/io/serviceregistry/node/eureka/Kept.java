package io.serviceregistry.node.eureka;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** The values that were used last, as many as fit into a number of bytes. Thread-safe. */
final class Kept<K, V> {
    private record Sized<V>(V value, long bytes) {}

    private final Map<K, Sized<V>> byUse = new LinkedHashMap<>(16, 0.75f, true);
    private long freeBytes;

    Kept(long maxBytes) {
        this.freeBytes = maxBytes;
    }

    synchronized Optional<V> find(K key) {
        return Optional.ofNullable(byUse.get(key)).map(Sized::value);
    }

    /** {@code bytes} are those of key and value. */
    synchronized void put(K key, V value, long bytes) {
        Sized<V> former = byUse.put(key, new Sized<>(value, bytes));
        freeBytes += (former == null ? 0 : former.bytes()) - bytes;
        for (Iterator<Sized<V>> oldest = byUse.values().iterator(); freeBytes < 0; oldest.remove()) {
            freeBytes += oldest.next().bytes();
        }
    }
}
