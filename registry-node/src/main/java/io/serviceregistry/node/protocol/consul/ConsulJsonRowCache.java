package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.node.api.view.InstanceRowCache;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import io.serviceregistry.node.protocol.common.InstanceEncodingCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulWeights;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the encoded JSON of each instance for Consul's lists of services and checks, so that a change re-encodes only the affected
 * instance. Also caches the instances that each query of a service selects. Thread-safe.
 */
final class ConsulJsonRowCache {
    /** Each of the two large caches may use the heap size divided by this. With a 512 MiB heap, the checks of about 38,000 instances fit. */
    private static final int HEAP_DIVISOR = 16;

    private static final long MAX_BYTES =
            Math.min(256 << 20, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);

    /** Approximate object overhead in bytes of a row, tag or metadata entry, excluding its text. */
    private static final int OBJECT_BYTES = 64;

    /** The Consul endpoint for which a JSON row is encoded. */
    enum RowType {
        /** {@code catalog/service}: one row for each instance. */
        CATALOG,
        /** {@code health/service}: one row for each instance. */
        HEALTH,
        /** {@code health/checks} and {@code health/state}: one row for each check. */
        CHECKS
    }

    /**
     * One encoded element of a JSON array.
     *
     * @param status the status of the check, or the worst status of the instance's checks
     * @param nodeCheckId the id of a check of the Consul node, which each of its instances repeats; null for any other row
     */
    @SuppressWarnings("ArrayRecordComponent") // rows are never compared
    record Row(byte[] json, CheckStatus status, @Nullable String nodeCheckId) {}

    /** The encoded JSON rows of an instance, with the Consul node and tags by which queries filter instances. */
    record EncodedInstance(ConsulInstanceData.Node node, List<String> tags, List<Row> rows) {
        private int bytes() {
            int bytes = 3 * OBJECT_BYTES + node.name().length() + node.address().length();
            for (Row row : rows) {
                bytes += OBJECT_BYTES + row.json().length;
            }
            for (String tag : tags) {
                bytes += OBJECT_BYTES + tag.length();
            }
            for (Map.Entry<String, String> pair : node.meta().entrySet()) {
                bytes += 2 * OBJECT_BYTES
                        + pair.getKey().length()
                        + pair.getValue().length();
            }
            return bytes;
        }
    }

    /** The cache key. The {@link ConsulWeights} of an instance depend on the other weights in its service. */
    private record Key(
            ConsulJsonBuilder format, InstanceKey instance, RowType type, int weightUnit, boolean preserved) {}

    /**
     * A query of a service.
     *
     * @param parameters everything in the request that determines the result of {@code select}
     * @param select returns the rows of an instance that belong in the response
     */
    record ServiceQuery(
            ConsulJsonBuilder format,
            RowType type,
            List<List<String>> parameters,
            Function<EncodedInstance, List<Row>> select) {}

    private record QueryKey(
            ConsulJsonBuilder format,
            ServiceKey service,
            RowType type,
            int weightUnit,
            boolean liveOnly,
            List<List<String>> parameters) {
        long bytes() {
            return parameters.stream()
                    .flatMap(List::stream)
                    .mapToLong(text -> OBJECT_BYTES + 2L * text.length())
                    .sum();
        }
    }

    private record ClusterService(String remoteName, ServiceKey service) {}

    private final InstanceEncodingCache<Key, EncodedInstance> cache =
            new InstanceEncodingCache<>(MAX_BYTES / 2, EncodedInstance::bytes);
    /** Separate from {@link #cache}, because load balancers alternate between all checks and each service. */
    private final InstanceEncodingCache<Key, EncodedInstance> checks =
            new InstanceEncodingCache<>(MAX_BYTES, EncodedInstance::bytes);

    private final InstanceRowCache<QueryKey, List<Row>> selections = new InstanceRowCache<>(MAX_BYTES, QueryKey::bytes);
    private final InstanceRowCache<ClusterService, InstanceView> healthy =
            new InstanceRowCache<>(MAX_BYTES / 2, key -> 0);

    /**
     * Returns the rows that a query selects from each instance of a service, by {@link TrafficGroup}.
     *
     * @param liveOnly true to show the instances that self-preservation retains as expired
     */
    InstanceRows<List<Row>> select(ServiceQuery query, ConsulCatalog catalog, ServiceKey service, boolean liveOnly) {
        QueryKey key = new QueryKey(
                query.format(), service, query.type(), catalog.weightUnit(service), liveOnly, query.parameters());
        return selections.get(key, catalog.view(), service, stored -> {
            InstanceView instance = liveOnly ? TrafficGroup.expiredIfPreserved(stored) : stored;
            List<Row> rows = query.select().apply(of(query.format(), catalog, instance, query.type()));
            int bytes = rows.stream()
                    .mapToInt(row -> OBJECT_BYTES + row.json().length)
                    .sum();
            return rows.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new InstanceRows.Row<>(rows, List.of(TrafficGroup.of(instance)), bytes));
        });
    }

    /** Returns the healthy instances of a service, by {@link TrafficGroup}. {@code remoteName} is empty for a local view. */
    InstanceRows<InstanceView> healthy(String remoteName, CatalogView view, ServiceKey service) {
        return healthy.get(
                new ClusterService(remoteName, service),
                view,
                service,
                instance -> instance.isOffered()
                        ? Optional.of(new InstanceRows.Row<>(
                                instance, List.of(TrafficGroup.of(instance)), InstanceSizeEstimator.of(instance)))
                        : Optional.empty());
    }

    /** Returns the encoded rows of an instance, which must come from the catalog's view. */
    EncodedInstance of(ConsulJsonBuilder jsonBuilder, ConsulCatalog catalog, InstanceView instance, RowType type) {
        InstanceKey key = instance.instance().key();
        return cache.get(
                new Key(jsonBuilder, key, type, catalog.weightUnit(key.service()), instance.preserved()),
                instance,
                changed -> encode(jsonBuilder, catalog, catalog.listing(changed), type));
    }

    /** Returns the rows of an instance or a node record for a list of the checks of the whole catalog, which does not select by tag. */
    EncodedInstance checksOf(ConsulJsonBuilder jsonBuilder, ConsulCatalog catalog, InstanceView instance) {
        Function<InstanceView, EncodedInstance> withoutTags = changed -> {
            EncodedInstance encoded = encode(jsonBuilder, catalog, catalog.listing(changed), RowType.CHECKS);
            return new EncodedInstance(encoded.node(), List.of(), encoded.rows());
        };
        InstanceKey key = instance.instance().key();
        // The rows include the checks of the stored node. An unsynced instance has not changed with them yet.
        return catalog.unsynced().contains(key)
                ? withoutTags.apply(instance)
                : checks.get(new Key(jsonBuilder, key, RowType.CHECKS, 0, instance.preserved()), instance, withoutTags);
    }

    private static EncodedInstance encode(
            ConsulJsonBuilder jsonBuilder, ConsulCatalog catalog, ConsulInstance listing, RowType type) {
        List<Row> rows = switch (type) {
            case CATALOG ->
                List.of(new Row(
                        ConsulResponses.bytes(jsonBuilder.catalogRow(catalog, listing)), listing.status(), null));
            case HEALTH ->
                List.of(new Row(ConsulResponses.bytes(jsonBuilder.health(catalog, listing)), listing.status(), null));
            case CHECKS ->
                listing.checks().stream()
                        .map(check -> new Row(
                                ConsulResponses.bytes(jsonBuilder.withScope(ConsulJsonBuilder.check(listing, check))),
                                check.status(),
                                check.ofNode() ? check.label().id() : null))
                        .toList();
        };
        return new EncodedInstance(listing.nodeData(), listing.tags(), rows);
    }
}
