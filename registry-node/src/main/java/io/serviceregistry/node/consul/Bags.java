package io.serviceregistry.node.consul;

import java.util.Set;
import org.pcollections.TreePMap;

/** An immutable sorted multimap with reference counts: a value stays under its key until it has been removed as often as it was added. */
record Bags<V extends Comparable<V>>(TreePMap<String, TreePMap<V, Integer>> bags) {
    Bags() {
        this(TreePMap.empty());
    }

    Set<String> names() {
        return bags.keySet();
    }

    Set<V> of(String name) {
        return bag(name).keySet();
    }

    /** Returns a copy with the value added if {@code times} is 1, or removed if it is -1. */
    Bags<V> add(String name, V value, int times) {
        TreePMap<V, Integer> bag = bag(name);
        int count = bag.getOrDefault(value, 0) + times;
        bag = count == 0 ? bag.minus(value) : bag.plus(value, count);
        return new Bags<>(bag.isEmpty() ? bags.minus(name) : bags.plus(name, bag));
    }

    private TreePMap<V, Integer> bag(String name) {
        return bags.getOrDefault(name, TreePMap.empty());
    }
}
