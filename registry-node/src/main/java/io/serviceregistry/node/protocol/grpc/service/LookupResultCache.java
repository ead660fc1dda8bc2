package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.operation.InstanceSelectionCriteria;
import io.serviceregistry.node.api.operation.SelectedInstances;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.PatchedViewCache;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.ServiceView;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Caches the selected and encoded instances of each lookup, and patches them when the service changes. Thread-safe. */
final class LookupResultCache {
    /** Maximum size of the cache, enough for about 20,000 typical instances. */
    static final long MAX_BYTES = 32 << 20;

    /**
     * Approximate heap overhead of a cached instance besides its encoding. It is highest if the instance has been removed from the state.
     */
    private static final int INSTANCE_BYTES = 400;

    /** Number of cached copies of each instance's encoding: on its own, in the list without lease fields, and in the list with them. */
    private static final int TIMES_ENCODED = 3;

    private record Key(String remoteName, ServiceKey service, InstanceSelectionCriteria choice) {}

    private record EncodedInstance(InstanceView view, ByteString encoding) {}

    private record CacheEntry(InstanceRows<EncodedInstance> rows, EncodedLookupResult selection) {
        static final CacheEntry EMPTY = new CacheEntry(
                InstanceRows.empty(),
                new EncodedLookupResult(
                        new SelectedInstances(List.of(), Optional.empty(), false, 0, false), List.of()));
    }

    private final ProtobufInstanceCache instances;

    private final PatchedViewCache<Key, CacheEntry> cache;

    LookupResultCache(ProtobufInstanceCache instances) {
        this(instances, MAX_BYTES);
    }

    LookupResultCache(ProtobufInstanceCache instances, long maxBytes) {
        this.instances = instances;
        this.cache = new PatchedViewCache<>(
                maxBytes,
                (key, entry) -> PatchedViewCache.ENTRY_BYTES
                        + key.choice().selector().heapBytes()
                        + entry.rows().bytes());
    }

    /** Returns the encoded instances of a service that match the selection criteria in a view. {@code remoteName} is empty for a local view. */
    EncodedLookupResult of(String remoteName, CatalogView view, ServiceKey service, InstanceSelectionCriteria choice) {
        Key key = new Key(remoteName, service, choice);
        return view.service(service)
                .map(found -> cache.get(
                                key,
                                found,
                                () -> CacheEntry.EMPTY,
                                (entry, changes) ->
                                        createEntry(found, key, entry.rows().patch(changes, each -> row(key, each))))
                        .selection())
                .orElseGet(() -> new EncodedLookupResult(SelectedInstances.of(view, service, choice), List.of()));
    }

    /** Returns the number of cached lookup results. */
    int size() {
        return cache.size();
    }

    private Optional<InstanceRows.Row<EncodedInstance>> row(Key key, InstanceView instance) {
        return SelectedInstances.findGroups(instance, key.choice()).map(groups -> {
            ByteString encoding = instances.withoutLease(key.remoteName(), instance);
            return new InstanceRows.Row<>(
                    new EncodedInstance(instance, encoding), groups, INSTANCE_BYTES + TIMES_ENCODED * encoding.size());
        });
    }

    private CacheEntry createEntry(ServiceView service, Key key, InstanceRows<EncodedInstance> rows) {
        InstanceSelectionCriteria choice = key.choice();
        boolean anyLive = SelectedInstances.hasLive(rows);
        Function<EncodedInstance, ByteString> encoding =
                row -> anyLive && row.view().isRetained()
                        ? instances.withoutLease(key.remoteName(), row.view().besideLive(true))
                        : row.encoding();
        return new CacheEntry(
                rows,
                new EncodedLookupResult(
                        SelectedInstances.of(service, choice, rows, EncodedInstance::view),
                        SelectedInstances.select(choice, rows, encoding)));
    }
}
