package io.serviceregistry.client.internal.concurrent;

import java.util.Map;
import java.util.TreeMap;

/** A sorted map that its creator no longer modifies once it is published, so that an immutable snapshot can use it without a copy. */
public final class FrozenSortedMap<K, V> extends TreeMap<K, V> {
    private static final long serialVersionUID = 1L;

    /** Copies a map. Takes linear time if the map is already sorted in natural order. */
    public FrozenSortedMap(Map<K, V> entries) {
        super(entries);
    }
}
