package io.serviceregistry.node.consul;

import java.util.Set;
import org.pcollections.TreePMap;

/** For each name, some values in their order; a value stays until it was taken out as often as it was put in. Immutable. */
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

    /** Puts a value in with 1, takes it out with -1. */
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
