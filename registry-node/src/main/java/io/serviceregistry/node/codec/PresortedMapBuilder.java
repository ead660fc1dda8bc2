package io.serviceregistry.node.codec;

import com.google.protobuf.Message;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Collects entries that arrive in the order of their keys, for {@link TreePMap#fromSortedMap}. A {@link TreeMap} would search and
 * rebalance for each of them. This is not a general map: a lookup is linear, and the range views are copies.
 */
final class PresortedMapBuilder<K extends Comparable<? super K>, V> extends AbstractMap<K, V>
        implements SortedMap<K, V> {
    private final List<Map.Entry<K, V>> entries = new ArrayList<>();
    private final Function<V, K> keyOf;
    private final Map<K, V> reusable;

    PresortedMapBuilder(Function<V, K> keyOf) {
        this(keyOf, Map.of());
    }

    /** Creates a builder that stores the value of {@code reusable} in place of an equal one, so that both maps share it. */
    PresortedMapBuilder(Function<V, K> keyOf, Map<K, V> reusable) {
        this.keyOf = keyOf;
        this.reusable = reusable;
    }

    /**
     * Appends an entry to the map.
     *
     * @param proto the message to name in an error
     * @throws CorruptLogException if the key is not greater than all previous keys
     */
    void append(V value, Message proto) {
        K key = keyOf.apply(value);
        DecodedFieldValidator.requireAscending(entries.isEmpty() ? null : lastKey(), key, proto, "key");
        V known = reusable.get(key);
        entries.add(
                known != null && known.equals(value) ? Map.entry(keyOf.apply(known), known) : Map.entry(key, value));
    }

    @Override
    public Set<Map.Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<K, V>> iterator() {
                return entries.iterator();
            }

            @Override
            public int size() {
                return entries.size();
            }
        };
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return null;
    }

    @Override
    public K firstKey() {
        return entries.get(0).getKey();
    }

    @Override
    public K lastKey() {
        return entries.get(entries.size() - 1).getKey();
    }

    @Override
    public SortedMap<K, V> subMap(K from, K to) {
        return new TreeMap<>(this).subMap(from, to);
    }

    @Override
    public SortedMap<K, V> headMap(K to) {
        return new TreeMap<>(this).headMap(to);
    }

    @Override
    public SortedMap<K, V> tailMap(K from) {
        return new TreeMap<>(this).tailMap(from);
    }
}
