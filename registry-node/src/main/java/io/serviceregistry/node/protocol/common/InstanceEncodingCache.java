package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.core.catalog.InstanceView;
import java.lang.ref.SoftReference;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Caches the encoding of each instance until the instance changes. Thread-safe.
 *
 * <p>Instances are values, and every change creates a new one. So an encoding is current if it was made from the same objects, in
 * whichever view they are found. At worst, two readers with views of different ages replace each other's entries.
 *
 * <p>The size is bounded by {@link TwoGenerationCache}. Only reads fill the cache, and the garbage collector may drop it if it is no longer
 * used or memory is short.
 *
 * @param <K> identifies an instance, and everything besides the instance that its encoding depends on
 */
public final class InstanceEncodingCache<K, V> {
    /** The approximate size of an entry without its value. */
    private static final int ENTRY_BYTES = 200;

    private record Entry<V>(InstanceView view, V value) {}

    private final long maxGenerationBytes;
    private final ToIntFunction<V> bytes;
    private volatile SoftReference<TwoGenerationCache<K, Entry<V>>> entries = new SoftReference<>(null);

    /** Creates an empty cache. {@code bytes} estimates the size of a cached value. */
    public InstanceEncodingCache(long maxGenerationBytes, ToIntFunction<V> bytes) {
        this.maxGenerationBytes = maxGenerationBytes;
        this.bytes = bytes;
    }

    /** Returns the cached encoding of the instance, and calls {@code encode} if there is no current one. */
    public V get(K key, InstanceView view, Function<InstanceView, V> encode) {
        TwoGenerationCache<K, Entry<V>> generations = generations();
        Entry<V> newer = generations.newer(key);
        if (newer != null && newer.view().isIdenticalTo(view)) {
            return newer.value();
        }
        Entry<V> older = generations.older(key);
        Entry<V> entry =
                older != null && older.view().isIdenticalTo(view) ? older : new Entry<>(view, encode.apply(view));
        generations.put(key, entry, (long) bytes.applyAsInt(entry.value()) + ENTRY_BYTES);
        return entry.value();
    }

    /** Returns the number of entries. */
    public int size() {
        return generations().size();
    }

    /**
     * Returns the cache, and recreates it if it was garbage collected. If two threads race here, the entries of one are lost and are
     * encoded again later.
     */
    private TwoGenerationCache<K, Entry<V>> generations() {
        TwoGenerationCache<K, Entry<V>> generations = entries.get();
        if (generations == null) {
            generations = new TwoGenerationCache<>(maxGenerationBytes);
            entries = new SoftReference<>(generations);
        }
        return generations;
    }
}
