package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** A {@link PatchedViewCache} of the {@link InstanceRows} of services, limited in bytes. Thread-safe. */
public final class InstanceRowCache<K, R> {
    private final PatchedViewCache<K, InstanceRows<R>> cache;

    /** Creates an empty cache. {@code keyBytes} estimates the parts of a key whose size a caller controls, such as a selector. */
    public InstanceRowCache(long maxBytes, ToLongFunction<K> keyBytes) {
        this.cache = new PatchedViewCache<>(
                maxBytes, (key, rows) -> PatchedViewCache.ENTRY_BYTES + keyBytes.applyAsLong(key) + rows.bytes());
    }

    /** Returns the rows of a service, which need not exist. The result of {@code derive} may depend only on the instance and the key. */
    public InstanceRows<R> get(
            K key, CatalogView view, ServiceKey service, Function<InstanceView, Optional<InstanceRows.Row<R>>> derive) {
        return view.service(service)
                .map(found ->
                        cache.get(key, found, InstanceRows::empty, (rows, changes) -> rows.patch(changes, derive)))
                .orElseGet(InstanceRows::empty);
    }
}
