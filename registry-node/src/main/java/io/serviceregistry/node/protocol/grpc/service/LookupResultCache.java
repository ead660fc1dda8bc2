package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.operation.InstanceSelectionCriteria;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import java.util.List;

/**
 * Caches the selected and encoded instances of each lookup until the service changes. Thread-safe.
 *
 * <p>Entries are keyed by cluster, service and selection criteria. An entry is valid only if its service consists of the same objects as the service
 * in the reader's view ({@link ServiceView#isIdenticalTo}). A change to an instance, a status override or self-preservation creates new
 * objects, but a renewal does not.
 */
final class LookupResultCache {
    /** Maximum size of the cache, enough for about 20,000 typical instances. */
    static final long MAX_BYTES = 32 << 20;

    /**
     * Approximate heap overhead of a cached instance besides its encoding. It is highest if the instance has been removed from the state.
     */
    private static final int INSTANCE_BYTES = 400;

    /** Approximate heap overhead of a cache entry besides its instances. */
    private static final int ENTRY_BYTES = 500;

    /** Number of cached copies of each instance's encoding: on its own, in the list without lease fields, and in the list with them. */
    private static final int TIMES_ENCODED = 3;

    private record Key(String remoteName, ServiceKey service, InstanceSelectionCriteria choice) {}

    private record CacheEntry(ServiceView service, EncodedLookupResult selection, long bytes) {}

    private final ProtobufInstanceCache instances;

    private final BoundedCache<Key, CacheEntry> cache;

    LookupResultCache(ProtobufInstanceCache instances) {
        this(instances, MAX_BYTES);
    }

    LookupResultCache(ProtobufInstanceCache instances, long maxBytes) {
        this.instances = instances;
        this.cache = new BoundedCache<>(maxBytes, (key, entry) -> entry.bytes());
    }

    /** Returns the encoded instances of a service that match the selection criteria in a view. {@code remoteName} is empty for a local view. */
    EncodedLookupResult of(String remoteName, CatalogView view, ServiceKey service, InstanceSelectionCriteria choice) {
        return view.service(service)
                .map(found -> cache.get(
                                new Key(remoteName, service, choice),
                                entry -> entry.service().isIdenticalTo(found),
                                () -> createEntry(remoteName, found, choice))
                        .selection())
                .orElseGet(() -> new EncodedLookupResult(SelectedInstances.of(view, service, choice), List.of()));
    }

    /** Returns the number of cached lookup results. */
    int size() {
        return cache.size();
    }

    private CacheEntry createEntry(String remoteName, ServiceView service, InstanceSelectionCriteria choice) {
        SelectedInstances selection = SelectedInstances.of(service, choice);
        var encodings = selection.instances().stream()
                .map(each -> instances.withoutLease(remoteName, each))
                .toList();
        long bytes = ENTRY_BYTES + choice.selector().heapBytes();
        for (var instance : encodings) {
            bytes += INSTANCE_BYTES + (long) TIMES_ENCODED * instance.size();
        }
        return new CacheEntry(service, new EncodedLookupResult(selection, encodings), bytes);
    }
}
