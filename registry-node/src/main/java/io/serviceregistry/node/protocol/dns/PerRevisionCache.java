package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.ReadView;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Caches values until the catalog or a permission changes. Keys must be names from the catalog, which bounds their number. */
final class PerRevisionCache<K, V> {
    private final Map<K, V> values = new HashMap<>();
    private long revision = -1;

    V get(ReadView from, K key, Function<K, V> compute) {
        if (revision != from.state().revision()) {
            revision = from.state().revision();
            values.clear();
        }
        return values.computeIfAbsent(key, compute);
    }
}
