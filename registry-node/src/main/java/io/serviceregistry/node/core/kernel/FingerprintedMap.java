package io.serviceregistry.node.core.kernel;

import io.serviceregistry.node.core.common.Fingerprint;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * A replicated map that maintains the sum of its values' fingerprints, so that every change is reflected in the state digest.
 *
 * <p>The map is persistent, so {@link #map()} returns an immutable copy at no cost. Values contain their own keys.
 */
public final class FingerprintedMap<K extends Comparable<? super K>, V extends Fingerprint.Part> {
    private final int kind;
    private TreePMap<K, V> map;
    private long sum;

    /** Cache of the last lookup, because a command looks up the same key several times. */
    private @Nullable K lastKey;

    private @Nullable V lastValue;

    /** Creates a map with the given entries. {@code kind} distinguishes the fingerprints of its values from those of other maps. */
    public FingerprintedMap(int kind, TreePMap<K, V> map) {
        this.kind = kind;
        this.map = map;
        for (V value : map.values()) {
            sum += fingerprint(value);
        }
    }

    /** Returns the value for a key, or null if there is none. */
    public @Nullable V find(K key) {
        if (!key.equals(lastKey)) {
            lastKey = key;
            lastValue = map.get(key);
        }
        return lastValue;
    }

    public void put(K key, V value) {
        V previous = find(key);
        sum += fingerprint(value) - (previous == null ? 0 : fingerprint(previous));
        map = map.plus(key, value);
        lastValue = value;
    }

    public void remove(K key) {
        V previous = find(key);
        if (previous != null) {
            sum -= fingerprint(previous);
            map = map.minus(key);
            lastValue = null;
        }
    }

    public int size() {
        return map.size();
    }

    /** Returns an immutable copy of the current entries, sorted by key. */
    public TreePMap<K, V> map() {
        return map;
    }

    /** Returns the sum of the values' fingerprints, which is independent of insertion order. */
    public long sum() {
        return sum;
    }

    private long fingerprint(V value) {
        return new Fingerprint(kind).add(value).value();
    }
}
