package io.serviceregistry.node.api.view;

import io.serviceregistry.node.time.CacheSweeper;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cache that is bounded by the total weight of its entries. Thread-safe; a hit takes no lock.
 *
 * <p>Entries are not invalidated when the catalog changes, because concurrent readers use views of different ages. Instead, each reader
 * checks that an entry is current for its view. At worst, two readers replace each other's entries.
 *
 * <p>Eviction approximates LRU with the second-chance algorithm: the oldest entry is evicted, unless it was read since it was last
 * considered. The {@link CacheSweeper} also removes unused entries, so that they do not retain old views.
 *
 * <p>Caffeine is not used, because this cache is on the read path. On one thread and with the same bound on weight, Caffeine 3.3 took twice
 * the CPU time for a hit and three times for a miss that evicts, and more with expiry, which reads the clock on each access.
 */
public final class BoundedCache<K, V> implements CacheSweeper.Sweepable {

    /** A full cache for scans admits one in this many new keys, so that it still follows a change of the data that is read. */
    private static final int SCAN_ADMISSION_INTERVAL = 16;

    private static final class Entry<V> extends CacheSweeper.ExpiringEntry {
        final V value;
        final @Nullable Object version;
        final long weight;

        /** Whether the entry was read recently. Not synchronized, because a lost update only changes the order of eviction. */
        boolean used;

        Entry(V value, @Nullable Object version, long weight) {
            this.value = value;
            this.version = version;
            this.weight = weight;
        }
    }

    private final long maxWeight;
    private final ToLongBiFunction<K, V> weigher;
    private final Map<K, Entry<V>> entries = new ConcurrentHashMap<>();
    private final Queue<K> evictionOrder = new ArrayDeque<>();
    private final Duration maxIdle;
    private final int admissionInterval;
    private long weight;
    private long newKeysWhileFull;

    private BoundedCache(long maxWeight, ToLongBiFunction<K, V> weigher, Duration maxIdle, int admissionInterval) {
        this.maxWeight = maxWeight;
        this.weigher = weigher;
        this.maxIdle = maxIdle;
        this.admissionInterval = admissionInterval;
    }

    /**
     * Creates a cache whose entries expire if they are unused for {@link CacheSweeper#MAX_IDLE}. The caller chooses the unit of weight,
     * such as bytes. A value above {@code maxWeight} is not cached.
     */
    public static <K, V> BoundedCache<K, V> expiring(long maxWeight, ToLongBiFunction<K, V> weigher) {
        return expiring(CacheSweeper.SHARED, CacheSweeper.MAX_IDLE, maxWeight, weigher);
    }

    /** Creates a cache from which {@code sweeper} removes the entries that are unused for {@code maxIdle}. */
    public static <K, V> BoundedCache<K, V> expiring(
            CacheSweeper sweeper, Duration maxIdle, long maxWeight, ToLongBiFunction<K, V> weigher) {
        BoundedCache<K, V> cache = new BoundedCache<>(maxWeight, weigher, maxIdle, 1);
        sweeper.register(cache);
        return cache;
    }

    /**
     * Creates an expiring cache whose keys are read one after another, again and again. Once it is full, it admits few new keys. Otherwise a
     * scan that exceeds the limit would evict every entry before its next use.
     */
    public static <K, V> BoundedCache<K, V> forScans(long maxWeight, ToLongBiFunction<K, V> weigher) {
        BoundedCache<K, V> cache =
                new BoundedCache<>(maxWeight, weigher, CacheSweeper.MAX_IDLE, SCAN_ADMISSION_INTERVAL);
        CacheSweeper.SHARED.register(cache);
        return cache;
    }

    /** Creates a cache that is not swept, for values that cannot be derived again. */
    public static <K, V> BoundedCache<K, V> withoutExpiry(long maxWeight, ToLongBiFunction<K, V> weigher) {
        return new BoundedCache<>(maxWeight, weigher, Duration.ofNanos(Long.MAX_VALUE), 1);
    }

    /** Returns the cached value if it satisfies {@code isCurrent}. Otherwise loads and caches a value, without holding a lock. */
    public V get(K key, Predicate<V> isCurrent, Supplier<V> load) {
        Entry<V> entry = read(key);
        return entry != null && isCurrent.test(entry.value) ? entry.value : store(key, null, load.get());
    }

    /** Returns the cached value if it was loaded for an equal version, such as a revision. Otherwise loads and caches a value. */
    public V getVersion(K key, Object version, Supplier<V> load) {
        Entry<V> entry = read(key);
        return entry != null && version.equals(entry.version) ? entry.value : store(key, version, load.get());
    }

    /** Returns the cached value, or empty if there is none. */
    public Optional<V> find(K key) {
        return Optional.ofNullable(read(key)).map(entry -> entry.value);
    }

    /** Caches a value, or weighs it again if it is already cached. */
    public void put(K key, V value) {
        var unused = store(key, null, value);
    }

    /** Returns the number of entries. */
    public int size() {
        return entries.size();
    }

    @Override
    public synchronized void sweep() {
        for (Iterator<Entry<V>> all = entries.values().iterator(); all.hasNext(); ) {
            Entry<V> entry = all.next();
            if (entry.age(maxIdle)) {
                all.remove();
                weight -= entry.weight;
            }
        }
        if (evictionOrder.size() > entries.size()) {
            evictionOrder.removeIf(key -> !entries.containsKey(key));
        }
    }

    private @Nullable Entry<V> read(K key) {
        Entry<V> entry = entries.get(key);
        if (entry != null) {
            entry.touch();
            if (!entry.used) {
                entry.used = true;
            }
        }
        return entry;
    }

    private V store(K key, @Nullable Object version, V value) {
        Entry<V> entry = new Entry<>(value, version, weigher.applyAsLong(key, value));
        if (entry.weight <= maxWeight) {
            add(key, entry);
        }
        return value;
    }

    private synchronized void add(K key, Entry<V> entry) {
        if (weight + entry.weight > maxWeight
                && !entries.containsKey(key)
                && ++newKeysWhileFull % admissionInterval != 0) {
            return;
        }
        Entry<V> replaced = entries.put(key, entry);
        if (replaced == null) {
            evictionOrder.add(key);
        }
        entry.used = replaced != null;
        weight += entry.weight - (replaced == null ? 0 : replaced.weight);
        // Second chances are limited to one round, because readers keep marking entries as used.
        for (int chances = evictionOrder.size(); weight > maxWeight; chances--) {
            K oldest = evictionOrder.remove();
            Entry<V> candidate = Objects.requireNonNull(entries.get(oldest));
            if (oldest.equals(key) || (candidate.used && chances > 0)) {
                candidate.used = false;
                evictionOrder.add(oldest);
            } else {
                entries.remove(oldest);
                weight -= candidate.weight;
            }
        }
    }
}
