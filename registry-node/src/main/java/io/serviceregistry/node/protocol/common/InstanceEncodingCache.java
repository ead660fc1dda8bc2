package io.serviceregistry.node.protocol.common;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.lang.ref.SoftReference;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Caches the encoding of each instance until the instance changes. Thread-safe.
 *
 * <p>Every change creates a new instance object, so an encoding is current if it was made from the same objects, in whichever view they
 * are found. The garbage collector may drop the cache if it is no longer used or memory is short.
 *
 * @param <K> identifies an instance, and everything besides the instance that its encoding depends on
 */
public final class InstanceEncodingCache<K, V> {
    /** The approximate size of an entry without its value. */
    private static final int ENTRY_BYTES = 200;

    private record Entry<V>(InstanceView view, V value) {}

    private final long maxBytes;
    private final ToIntFunction<V> bytes;
    private volatile SoftReference<BoundedCache<K, Entry<V>>> entries = new SoftReference<>(null);

    /** Creates an empty cache. {@code bytes} estimates the size of a cached value. */
    public InstanceEncodingCache(long maxBytes, ToIntFunction<V> bytes) {
        this.maxBytes = maxBytes;
        this.bytes = bytes;
    }

    /** Returns the cached encoding of the instance, and calls {@code encode} if there is no current one. */
    public V get(K key, InstanceView view, Function<InstanceView, V> encode) {
        return cache().get(key, entry -> entry.view().isIdenticalTo(view), () -> new Entry<>(view, encode.apply(view)))
                .value();
    }

    /** Returns the number of entries. */
    public int size() {
        return cache().size();
    }

    /**
     * Returns the cache, and recreates it if it was garbage collected. If two threads race here, the entries of one are lost and are
     * encoded again later.
     */
    private BoundedCache<K, Entry<V>> cache() {
        BoundedCache<K, Entry<V>> cache = entries.get();
        if (cache == null) {
            cache = BoundedCache.forScans(
                    maxBytes, (key, entry) -> (long) bytes.applyAsInt(entry.value()) + ENTRY_BYTES);
            entries = new SoftReference<>(cache);
        }
        return cache;
    }
}
