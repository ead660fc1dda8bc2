package io.serviceregistry.node.api.view;

import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.time.SystemClock;
import java.time.Duration;
import java.util.ArrayDeque;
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
 * considered.
 */
public final class BoundedCache<K, V> {

    /** Longer than the polling interval of any usual client. */
    static final Duration SWEEP_INTERVAL = Duration.ofMinutes(5);

    private static final class Entry<V> {
        final V value;
        final @Nullable Object version;
        final long weight;

        /** Whether the entry was read recently. Not synchronized, because a lost update only changes the order of eviction. */
        boolean used;

        /** Whether the entry was not read since the last sweep. A lost update only causes a cache miss. */
        boolean idle;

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
    private final @Nullable Clock clock;
    private long sweptAtNanos;
    private long weight;

    /** Creates an empty cache. The caller chooses the unit of weight, such as bytes. A value above {@code maxWeight} is not cached. */
    public BoundedCache(long maxWeight, ToLongBiFunction<K, V> weigher) {
        this(maxWeight, weigher, null);
    }

    BoundedCache(long maxWeight, ToLongBiFunction<K, V> weigher, @Nullable Clock clock) {
        this.maxWeight = maxWeight;
        this.weigher = weigher;
        this.clock = clock;
        this.sweptAtNanos = clock == null ? 0 : clock.monotonicNanos();
    }

    /**
     * Creates a cache whose writes also remove the entries that were not read for five to ten minutes. Use it if keys become obsolete, as
     * instance ids do in every deployment. They would otherwise fill the cache to its limit.
     */
    public static <K, V> BoundedCache<K, V> expiring(long maxWeight, ToLongBiFunction<K, V> weigher) {
        return new BoundedCache<>(maxWeight, weigher, new SystemClock());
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

    private @Nullable Entry<V> read(K key) {
        Entry<V> entry = entries.get(key);
        if (entry != null && (!entry.used || entry.idle)) {
            entry.used = true;
            entry.idle = false;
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

    private void sweep() {
        for (int remaining = evictionOrder.size(); remaining > 0; remaining--) {
            K key = evictionOrder.remove();
            Entry<V> entry = Objects.requireNonNull(entries.get(key));
            if (entry.idle) {
                entries.remove(key);
                weight -= entry.weight;
            } else {
                entry.idle = true;
                evictionOrder.add(key);
            }
        }
    }

    private synchronized void add(K key, Entry<V> entry) {
        if (clock != null && clock.monotonicNanos() - sweptAtNanos >= SWEEP_INTERVAL.toNanos()) {
            sweptAtNanos = clock.monotonicNanos();
            sweep();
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
