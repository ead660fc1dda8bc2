package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.operation.InstanceCriteria;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.protocol.common.TwoGenerationCache;
import java.util.List;

/**
 * Caches the selected and encoded instances of each lookup until the service changes. Thread-safe.
 *
 * <p>Entries are keyed by service and selection criteria. An entry is valid only if its service consists of the same objects as the service
 * in the reader's view ({@link ServiceView#isIdenticalTo}). A change to an instance, a status override or self-preservation creates new
 * objects, but a renewal does not. At worst, two readers with views of different ages replace each other's entries.
 *
 * <p>The size is bounded by {@link TwoGenerationCache}. A result that is larger than a whole generation is not cached.
 */
final class LookupResultCache {
    /** Maximum size of each cache generation, enough for about 10,000 typical instances. */
    static final long MAX_GENERATION_BYTES = 16 << 20;

    /**
     * Approximate heap overhead of a cached instance besides its encoding. It is highest if the instance has been removed from the state.
     */
    private static final int INSTANCE_BYTES = 400;

    /** Approximate heap overhead of a cache entry besides its instances. */
    private static final int ENTRY_BYTES = 500;

    /** Number of cached copies of each instance's encoding: on its own, in the list without lease fields, and in the list with them. */
    private static final int TIMES_ENCODED = 3;

    private record Key(ServiceKey service, InstanceCriteria choice) {}

    private record CacheEntry(ServiceView service, EncodedLookupResult selection, long bytes) {}

    private final ProtobufInstanceCache instances;
    private final long maxGenerationBytes;
    private final TwoGenerationCache<Key, CacheEntry> cache;

    LookupResultCache(ProtobufInstanceCache instances) {
        this(instances, MAX_GENERATION_BYTES);
    }

    LookupResultCache(ProtobufInstanceCache instances, long maxGenerationBytes) {
        this.instances = instances;
        this.maxGenerationBytes = maxGenerationBytes;
        this.cache = new TwoGenerationCache<>(maxGenerationBytes);
    }

    /** Returns the encoded instances of a service that match the selection criteria in the given view. */
    EncodedLookupResult of(CatalogView view, ServiceKey service, InstanceCriteria choice) {
        return view.service(service)
                .map(found -> of(found, new Key(service, choice)))
                .orElseGet(() -> new EncodedLookupResult(SelectedInstances.of(view, service, choice), List.of()));
    }

    /** Returns the number of cached lookup results. */
    int size() {
        return cache.size();
    }

    private EncodedLookupResult of(ServiceView service, Key key) {
        CacheEntry newerEntry = cache.newer(key);
        if (newerEntry != null && newerEntry.service().isIdenticalTo(service)) {
            return newerEntry.selection();
        }
        CacheEntry olderEntry = cache.older(key);
        CacheEntry current = olderEntry != null && olderEntry.service().isIdenticalTo(service)
                ? olderEntry
                : createEntry(service, key.choice());
        if (current.bytes() <= maxGenerationBytes) {
            cache.put(key, current, current.bytes());
        }
        return current.selection();
    }

    private CacheEntry createEntry(ServiceView service, InstanceCriteria choice) {
        SelectedInstances selection = SelectedInstances.of(service, choice);
        var encodings =
                selection.instances().stream().map(instances::withoutLease).toList();
        long bytes = ENTRY_BYTES + choice.selector().heapBytes();
        for (var instance : encodings) {
            bytes += INSTANCE_BYTES + (long) TIMES_ENCODED * instance.size();
        }
        return new CacheEntry(service, new EncodedLookupResult(selection, encodings), bytes);
    }
}
