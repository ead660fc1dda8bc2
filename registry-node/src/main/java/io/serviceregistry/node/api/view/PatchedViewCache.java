package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.time.CacheSweeper;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;

/**
 * Caches values that are derived from the instances of one service, and brings them to the reader's view by applying only the {@linkplain
 * ServiceView#changesSince changes}. The reader's view may be older or newer than the cached value. Thread-safe if the values are immutable.
 * Unused values expire, and the garbage collector may drop the cache if memory is short.
 *
 * <p>A patch needs the version of the service from which the value was derived. That version can be far larger than the value, so it has a
 * limit of its own. Beyond that limit, a value stays valid until its service changes, and may then have to be rebuilt.
 *
 * @param <K> identifies the cluster, the service, and everything else that the value depends on
 */
public final class PatchedViewCache<K, V> {
    /** Approximate heap size of an entry with an empty value and a short key, for weighers that count bytes. */
    public static final int ENTRY_BYTES = 500;

    /** Maximum number of instances in retained versions: 1/16 of the heap at 1 KiB each, if the catalog no longer shares any of them. */
    private static final long MAX_RETAINED_INSTANCES = Runtime.getRuntime().maxMemory() / 16 / 1_024;

    /** {@code slot} is the key of the retained version, and passes from each entry to its replacement. */
    private record Entry<V>(
            V value,
            WeakReference<PersistentSortedMap<String, Instance>> version,
            boolean preserved,
            Object slot,
            long weight) {}

    private record Tables<K, V>(
            BoundedCache<K, Entry<V>> entries, BoundedCache<Object, PersistentSortedMap<String, Instance>> retained) {}

    private final CacheSweeper sweeper;
    private final long maxWeight;
    private final ToLongBiFunction<K, V> weigher;
    private volatile SoftReference<Tables<K, V>> reference = new SoftReference<>(null);

    /** Creates an empty cache. A value above {@code maxWeight} is not cached. */
    public PatchedViewCache(long maxWeight, ToLongBiFunction<K, V> weigher) {
        this(CacheSweeper.SHARED, maxWeight, weigher);
    }

    PatchedViewCache(CacheSweeper sweeper, long maxWeight, ToLongBiFunction<K, V> weigher) {
        this.sweeper = sweeper;
        this.maxWeight = maxWeight;
        this.weigher = weigher;
    }

    /**
     * Returns the value for a view of a service.
     *
     * @param empty supplies the value of a service without instances
     * @param patch applies changes to a value. It may modify that value only if one thread uses the cache and no value is too heavy for it
     */
    public V get(
            K key, ServiceView service, Supplier<V> empty, BiFunction<V, List<ServiceView.ChangedInstance>, V> patch) {
        Tables<K, V> tables = tables();
        Entry<V> cached = tables.entries().find(key).orElse(null);
        if (cached != null
                && cached.version().refersTo(service.version())
                && cached.preserved() == service.preserved()) {
            // Keeps the version from expiring, because the next patch needs it.
            var unused = tables.retained().find(cached.slot());
            return cached.value();
        }
        PersistentSortedMap<String, Instance> base =
                cached == null ? null : cached.version().get();
        V value = cached == null || base == null
                ? patch.apply(empty.get(), service.changesSince(PersistentSortedMap.empty()))
                : patch.apply(cached.value(), service.changesSince(base));
        long weight = weigher.applyAsLong(key, value);
        if (weight <= maxWeight) {
            Object slot = cached == null ? new Object() : cached.slot();
            tables.retained().put(slot, service.version());
            tables.entries()
                    .put(
                            key,
                            new Entry<>(
                                    value, new WeakReference<>(service.version()), service.preserved(), slot, weight));
        }
        return value;
    }

    /** Returns the number of cached values. */
    public int size() {
        return tables().entries().size();
    }

    /** Recreates the tables if they were garbage collected. If two threads race here, the values of one are derived again later. */
    private Tables<K, V> tables() {
        Tables<K, V> tables = reference.get();
        if (tables == null) {
            tables = new Tables<>(
                    BoundedCache.expiring(sweeper, CacheSweeper.MAX_IDLE, maxWeight, (key, entry) -> entry.weight()),
                    // The weight is capped, so that even the largest service can be patched.
                    BoundedCache.expiring(
                            sweeper,
                            CacheSweeper.MAX_IDLE,
                            MAX_RETAINED_INSTANCES,
                            (slot, version) -> Math.min(version.size(), MAX_RETAINED_INSTANCES)));
            reference = new SoftReference<>(tables);
        }
        return tables;
    }
}
