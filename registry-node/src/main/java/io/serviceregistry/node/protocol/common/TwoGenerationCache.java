package io.serviceregistry.node.protocol.common;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A size-bounded cache with two generations. When the newer generation is full, it replaces the older one, which is dropped. Callers move
 * the entries that they still use to the newer generation. Thread-safe, and reads never block.
 *
 * <p>The cache never invalidates entries, so callers must check whether a value is still current.
 */
public final class TwoGenerationCache<K, V> {
    private static final class Generation<K, V> {
        final Map<K, V> values = new ConcurrentHashMap<>();
        /**
         * Total size of all values put into this generation. A replaced value stays counted, which only makes the generation fill sooner.
         */
        final AtomicLong bytes = new AtomicLong();
    }

    private final long maxBytes;
    private volatile Generation<K, V> newer = new Generation<>();
    private volatile Generation<K, V> older = new Generation<>();

    /** Creates an empty cache. Each generation holds up to {@code maxBytes}, plus the value that fills it. */
    public TwoGenerationCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns the value of the key in the newer generation, or null if there is none. */
    public @Nullable V newer(K key) {
        return newer.values.get(key);
    }

    /** Returns the value of the key in the older generation, or null if there is none. Put the value again to keep it cached. */
    public @Nullable V older(K key) {
        return older.values.get(key);
    }

    /** Puts a value of the given size into the newer generation, replacing any previous value of the key. */
    public void put(K key, V value, long bytes) {
        Generation<K, V> generation = newer;
        generation.values.put(key, value);
        if (generation.bytes.addAndGet(bytes) > maxBytes) {
            rotate(generation);
        }
    }

    /** Returns the number of entries in both generations. */
    public int size() {
        return newer.values.size() + older.values.size();
    }

    private synchronized void rotate(Generation<K, V> full) {
        if (newer == full) {
            older = full;
            newer = new Generation<>();
        }
    }
}
