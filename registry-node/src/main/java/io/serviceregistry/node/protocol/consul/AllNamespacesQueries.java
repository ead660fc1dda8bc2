package io.serviceregistry.node.protocol.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.internal.consul.ConsulFilterParser;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.ConsulJsonRowCache.Row;
import io.serviceregistry.node.protocol.consul.ConsulJsonRowCache.RowType;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Serves the catalog reads that take {@code ns=*}, by joining the results of the namespaces in which the caller may discover something.
 * Thread-safe and non-blocking.
 *
 * @param queries the queries on the catalog {@code *}, which is empty, but changes with every revision
 */
record AllNamespacesQueries(ConsulBlockingQueries queries, ConsulNamespaces namespaces) {

    /** The catalog of one namespace, with queries whose results name that namespace. */
    record Part(ConsulCatalogQueries queries, AuthorizedConsulCatalog authorized) {
        List<ConsulInstance> onNode(String node) {
            return queries.discoverableOnNode(node, authorized);
        }
    }

    /** Returns the endpoints that differ from those of one namespace, by path. */
    Map<String, Function<ConsulRequest, CompletableFuture<HttpResponse>>> endpoints() {
        return Map.of(
                "catalog/services", this::services,
                "catalog/service/", call -> service(call, RowType.CATALOG),
                "health/service/", call -> service(call, RowType.HEALTH),
                "health/checks/", call -> service(call, RowType.CHECKS),
                "catalog/node-services/", this::nodeServices,
                "health/node/", this::checksOfNode,
                "health/state/", this::checksInState);
    }

    /** Lists each name once, with its tags in all namespaces. */
    private CompletableFuture<HttpResponse> services(ConsulRequest call) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.CATALOG_SELECTORS);
        return respond(call, BlockingQueryTopic.EVERYTHING, parts -> {
            Map<String, Set<String>> names = new TreeMap<>();
            parts.forEach(part -> part.queries()
                    .names(call, part.authorized(), filter)
                    .forEach((name, tags) ->
                            names.computeIfAbsent(name, any -> new TreeSet<>()).addAll(tags)));
            return names;
        });
    }

    private CompletableFuture<HttpResponse> service(ConsulRequest call, RowType shape) {
        ConsulCatalogQueries.ServiceRead read = ConsulCatalogQueries.serviceRead(call, shape);
        return respond(
                call,
                new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, call.name()),
                parts -> new ConsulResponses.Rows(
                        parts.stream().flatMap(part -> read.rows(part.queries(), part.authorized()))));
    }

    private CompletableFuture<HttpResponse> checksInState(ConsulRequest call) {
        Predicate<Row> filter = ConsulCatalogQueries.filter(call, ConsulFilterParser.CHECK_SELECTORS);
        return respond(
                call,
                BlockingQueryTopic.ofChecks(call.name()),
                parts -> new ConsulResponses.Rows(
                        parts.stream().flatMap(part -> part.queries().checksInState(call, part.authorized(), filter))));
    }

    private CompletableFuture<HttpResponse> checksOfNode(ConsulRequest call) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.CHECK_SELECTORS);
        return respond(
                call,
                new BlockingQueryTopic(BlockingQueryTopic.Kind.NODE, call.name()),
                parts -> ConsulResponses.Rows.of(parts.stream()
                        .flatMap(part -> part.queries().checksOf(part.onNode(call.name())))
                        .filter(filter)));
    }

    private CompletableFuture<HttpResponse> nodeServices(ConsulRequest call) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.SERVICE_SELECTORS);
        return respond(call, new BlockingQueryTopic(BlockingQueryTopic.Kind.NODE, call.name()), parts -> {
            List<ConsulInstance> listings = new ArrayList<>();
            List<JsonNode> services = new ArrayList<>();
            for (Part part : parts) {
                List<ConsulInstance> found = part.onNode(call.name());
                listings.addAll(found);
                part.queries()
                        .servicesOf(found, part.authorized())
                        .filter(filter)
                        .forEach(services::add);
            }
            return listings.isEmpty()
                    ? ConsulCatalogQueries.noNode()
                    : Map.of(
                            "Node",
                            parts.get(0)
                                    .queries()
                                    .jsonBuilder()
                                    .node(Collections.max(listings, ConsulInstance.BY_TRUST)),
                            "Services",
                            services);
        });
    }

    /** Waits for any change, at the pace of a list of the whole catalog. {@code topic} is what the result of each namespace covers. */
    private CompletableFuture<HttpResponse> respond(
            ConsulRequest call, BlockingQueryTopic topic, Function<List<Part>, Object> join) {
        return queries.await(
                        call,
                        BlockingQueryTopic.EVERYTHING,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE_OR_NODE))
                .thenCompose(all -> parts(all).thenCompose(parts -> {
                    long instances = 0;
                    for (Part part : parts) {
                        int found = topic.estimateInstances(part.authorized().catalog());
                        instances += found;
                        if (found > 0
                                && topic.kind() == BlockingQueryTopic.Kind.SERVICE
                                && part.authorized().mayDiscover(call.name())) {
                            ConsulConsumers.recordRead(call, topic, part.authorized());
                        }
                    }
                    return queries.share(
                            call,
                            BlockingQueryTopic.EVERYTHING,
                            all,
                            (int) Math.min(instances, all.catalog().view().size()),
                            () -> all,
                            any -> join.apply(parts));
                }));
    }

    /** Returns the catalogs once they are as new as that of {@code *}, which provides the index of the response. */
    private CompletableFuture<List<Part>> parts(AuthorizedConsulCatalog all) {
        String nodePrefix = ConsulOriginFields.nodeNamespace("");
        List<CompletableFuture<Part>> parts = all.catalog()
                .view()
                .namespaces()
                .map(name -> name.startsWith(nodePrefix) ? name.substring(nodePrefix.length()) : name)
                .filter(name -> all.readView()
                        .permissions()
                        .allows(RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceOrNodeIn(name))))
                .sorted()
                .distinct()
                .map(name -> namespaces.use(name, false, namespace -> namespace.asPartOf(all)))
                .toList();
        return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> parts.stream().map(CompletableFuture::join).toList());
    }
}
