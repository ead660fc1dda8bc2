package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A replicated map that maintains the sum of its values' fingerprints, so that every change is reflected in the state digest.
 *
 * <p>The map is persistent, so {@link #map()} returns an immutable copy at no cost. Values contain their own keys.
 */
public final class FingerprintedMap<K extends Comparable<? super K>, V extends Fingerprint.Part> {
    /** A batch rebuilds the map if it changes at least this many entries, and at least a quarter of the map. */
    private static final int MIN_REBUILD_CHANGES = 64;

    private final int kind;
    private final ObjIntConsumer<V> meter;
    private TreePMap<K, V> map;
    private long sum;

    /** Replaces {@link #map} during a large batch. */
    private @Nullable NavigableMap<K, V> mutable;

    /** Cache of the last lookup, because a command looks up the same key several times. */
    private @Nullable K lastKey;

    private @Nullable V lastValue;

    /** Creates a map with the given entries. {@code kind} distinguishes the fingerprints of its values from those of other maps. */
    public FingerprintedMap(int kind, TreePMap<K, V> map) {
        this(kind, map, (value, sign) -> {});
    }

    /** Creates a map that passes each value to {@code meter}: with 1 if it is in {@code map} or added, and with -1 if it is removed. */
    public FingerprintedMap(int kind, TreePMap<K, V> map, ObjIntConsumer<V> meter) {
        this.kind = kind;
        this.meter = meter;
        this.map = map;
        this.sum = sumOf(map.values());
        map.values().forEach(value -> meter.accept(value, 1));
    }

    /** Returns the value for a key, or null if there is none. */
    public @Nullable V find(K key) {
        if (mutable != null) {
            return mutable.get(key);
        }
        if (!key.equals(lastKey)) {
            lastKey = key;
            lastValue = map.get(key);
        }
        return lastValue;
    }

    public void put(K key, V value) {
        V previous;
        if (mutable != null) {
            previous = mutable.put(key, value);
        } else {
            TreePMap<K, V> next = map.plus(key, value);
            previous = next.size() > map.size() ? null : find(key);
            sum += fingerprint(value) - (previous == null ? 0 : fingerprint(previous));
            map = next;
            lastKey = key;
            lastValue = value;
        }
        if (previous != null) {
            meter.accept(previous, -1);
        }
        meter.accept(value, 1);
    }

    public void remove(K key) {
        V previous = find(key);
        if (previous == null) {
            return;
        }
        meter.accept(previous, -1);
        if (mutable != null) {
            mutable.remove(key);
            return;
        }
        sum -= fingerprint(previous);
        map = map.minus(key);
        lastValue = null;
    }

    /**
     * Runs an action that makes about {@code changes} changes, and that calls neither {@link #map} nor {@link #sum}. Many changes are made
     * on a mutable copy, because each change of the persistent map copies a path of its tree.
     */
    public void batch(int changes, Runnable action) {
        if (changes < Math.max(MIN_REBUILD_CHANGES, map.size() / 4)) {
            action.run();
            return;
        }
        NavigableMap<K, V> copy = new TreeMap<>(map);
        mutable = copy;
        action.run();
        mutable = null;
        lastKey = null;
        map = TreePMap.fromSortedMap(copy);
        sum = sumOf(copy.values());
    }

    /** Returns the value of the lowest key. The map must not be empty. */
    public V first() {
        return mutable != null ? mutable.firstEntry().getValue() : cache(map.firstEntry());
    }

    public int size() {
        return mutable != null ? mutable.size() : map.size();
    }

    /** Returns an immutable copy of the current entries, sorted by key. */
    public TreePMap<K, V> map() {
        return map;
    }

    /** Returns the sum of the values' fingerprints, which is independent of insertion order. */
    public long sum() {
        return sum;
    }

    private V cache(Map.Entry<K, V> entry) {
        lastKey = entry.getKey();
        lastValue = entry.getValue();
        return entry.getValue();
    }

    private long sumOf(Collection<V> values) {
        long total = 0;
        for (V value : values) {
            total += fingerprint(value);
        }
        return total;
    }

    private long fingerprint(V value) {
        return new Fingerprint(kind).add(value).value();
    }
}
