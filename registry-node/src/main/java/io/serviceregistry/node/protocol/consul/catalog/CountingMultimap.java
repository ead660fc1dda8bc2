package io.serviceregistry.node.protocol.consul.catalog;

import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/** An immutable sorted multimap with reference counts: a value stays under its key until it has been removed as often as it was added. */
public record CountingMultimap<V extends Comparable<V>>(TreePMap<String, TreePMap<V, Integer>> counts) {
    CountingMultimap() {
        this(TreePMap.empty());
    }

    public Set<String> keys() {
        return counts.keySet();
    }

    public Set<V> get(String key) {
        return countsOf(key).keySet();
    }

    /** Returns the values of a key from {@code first} on. The stream is lazy. */
    Stream<V> from(String key, V first) {
        TreePMap<V, Integer> values = countsOf(key);
        return Stream.iterate(values.ceilingKey(first), Objects::nonNull, values::higherKey);
    }

    /** Returns the values of all keys that start with a prefix. The stream is lazy. */
    Stream<V> withPrefix(String prefix) {
        return Stream.iterate(
                        counts.ceilingKey(prefix), key -> key != null && key.startsWith(prefix), counts::higherKey)
                .flatMap(key -> get(key).stream());
    }

    /** Returns a copy with the value added if {@code delta} is 1, or removed if it is -1. */
    CountingMultimap<V> add(String key, V value, int delta) {
        TreePMap<V, Integer> valueCounts = countsOf(key);
        int count = valueCounts.getOrDefault(value, 0) + delta;
        valueCounts = count == 0 ? valueCounts.minus(value) : valueCounts.plus(value, count);
        return new CountingMultimap<>(valueCounts.isEmpty() ? counts.minus(key) : counts.plus(key, valueCounts));
    }

    private TreePMap<V, Integer> countsOf(String key) {
        return counts.getOrDefault(key, TreePMap.empty());
    }
}
