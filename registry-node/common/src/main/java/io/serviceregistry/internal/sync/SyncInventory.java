package io.serviceregistry.internal.sync;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The instances on one side of a bridge, as one read returned them.
 *
 * @param originals the instances without the bridge's ownership mark
 * @param copies the instances with the mark, which were copied from the other side
 * @param unread matches the keys that a partial read did not cover, whose absence means nothing; null if the read was complete
 */
public record SyncInventory<K, V>(
        Map<K, V> originals, Map<K, V> copies, @Nullable Predicate<K> unread) {
    /** Separates instances into originals and copies by their ownership mark. */
    public static <K, V> SyncInventory<K, V> of(
            Stream<V> instances, Function<V, K> key, Predicate<V> isCopy, @Nullable Predicate<K> unread) {
        SyncInventory<K, V> all = new SyncInventory<>(new LinkedHashMap<>(), new LinkedHashMap<>(), unread);
        instances.forEach(each -> (isCopy.test(each) ? all.copies : all.originals).put(key.apply(each), each));
        return all;
    }

    boolean covers(K key) {
        return unread == null || !unread.test(key);
    }
}
