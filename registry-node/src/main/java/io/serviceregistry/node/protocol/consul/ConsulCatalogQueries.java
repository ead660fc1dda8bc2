package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.internal.consul.ConsulFilterParser;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.consul.ConsulJsonRowCache.Row;
import io.serviceregistry.node.protocol.consul.ConsulJsonRowCache.RowType;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.ConsulServiceNames;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Serves the reads of Consul's {@code /v1/catalog} and {@code /v1/health} endpoints. */
public record ConsulCatalogQueries(
        ConsulBlockingQueries queries, ConsulJsonBuilder jsonBuilder, ConsulJsonRowCache rowCache, String namespace) {
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.-]{1,255}");

    /** The name of the service that represents Consul's own servers. The default namespace of the local cluster has it. */
    public static final String CONSUL_SERVICE = ConsulOriginFields.SERVER_SERVICE;

    /**
     * Lists the services that the caller may discover. The unfiltered, non-blocking form requires no permission, because Spring's health
     * indicator calls it and would report the application as unhealthy on an error.
     */
    CompletableFuture<HttpResponse> services(ConsulRequest call) {
        if (isUnfiltered(call)) {
            // Callers without any grant must not occupy blocking query slots.
            RequiredPermission[] needs = call.has("index")
                    ? new RequiredPermission[] {RequiredPermission.ANY_GRANT}
                    : new RequiredPermission[0];
            return queries.respond(call, BlockingQueryTopic.NAMES, this::names, needs);
        }
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.CATALOG_SELECTORS);
        return list(call, BlockingQueryTopic.EVERYTHING, authorized -> names(call, authorized, filter));
    }

    /** Returns the names and tags of the services that match a request and its parsed filter. */
    Map<String, Set<String>> names(ConsulRequest call, AuthorizedConsulCatalog authorized, Predicate<JsonNode> filter) {
        if (isUnfiltered(call)) {
            return names(authorized);
        }
        Map<String, Set<String>> names = new TreeMap<>();
        selected(
                        call,
                        authorized,
                        Stream.concat(servers(authorized), authorized.catalog().all()))
                .filter(listing -> filter.test(jsonBuilder.catalogRow(authorized.catalog(), listing)))
                .forEach(listing -> names.computeIfAbsent(listing.name(), name -> new TreeSet<>())
                        .addAll(listing.tags()));
        return names;
    }

    private static boolean isUnfiltered(ConsulRequest call) {
        return call.parameters("filter").isEmpty()
                && call.parameters("node-meta").isEmpty();
    }

    CompletableFuture<HttpResponse> service(ConsulRequest call) {
        return ofService(call, RowType.CATALOG);
    }

    CompletableFuture<HttpResponse> health(ConsulRequest call) {
        return ofService(call, RowType.HEALTH);
    }

    /**
     * Lists the checks of a service. A caller that may register but not discover the service gets the checks on its own Consul node,
     * because Spring reads its maintenance status from this endpoint.
     */
    CompletableFuture<HttpResponse> checks(ConsulRequest call) {
        Function<AuthorizedConsulCatalog, Object> own = authorized -> serviceChecks(
                        authorized.catalog().ofNode(call.node().name(), call.name()))
                .filter(call.filter(ConsulFilterParser.CHECK_SELECTORS))
                .toList();
        return ofService(call, RowType.CHECKS)
                .exceptionallyCompose(failure -> ApiErrors.cause(failure) instanceof AuthorizationException
                                && !queries.catalogs().isMirrored()
                        ? queries.respondUnshared(
                                call,
                                new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, call.name()),
                                own,
                                permission(AccessVerb.REGISTER, call))
                        : failedFuture(failure));
    }

    CompletableFuture<HttpResponse> checksOfNode(ConsulRequest call) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.CHECK_SELECTORS);
        return listNode(
                call,
                authorized -> ConsulResponses.Rows.of(
                        checksOf(onNode(call, authorized)).filter(filter)));
    }

    /** Returns the checks of a node's record, and then those of its services. */
    Stream<ObjectNode> checksOf(List<ConsulInstance> onNode) {
        return ConsulJsonBuilder.checks(
                        onNode.stream().sorted(Comparator.comparing(listing -> !listing.isNodeRecord())))
                .map(jsonBuilder::withScope);
    }

    CompletableFuture<HttpResponse> checksInState(ConsulRequest call) {
        Predicate<Row> filter = filter(call, ConsulFilterParser.CHECK_SELECTORS);
        return list(
                call,
                BlockingQueryTopic.ofChecks(call.name()),
                authorized -> new ConsulResponses.Rows(checksInState(call, authorized, filter)));
    }

    /** Lists the checks in a state. As in Consul, no check is in any state other than the three statuses, not even in {@code maintenance}. */
    Stream<byte[]> checksInState(ConsulRequest call, AuthorizedConsulCatalog authorized, Predicate<Row> filter) {
        Set<CheckStatus> states = EnumSet.allOf(CheckStatus.class);
        states.removeIf(status -> !call.name().equals("any") && !call.name().equals(ConsulInstance.statusName(status)));
        ConsulCheckOwners owners =
                new ConsulCheckOwners(authorized, queries.servers().instances(authorized));
        Stream<InstanceView> instances =
                BlockingQueryTopic.ofChecks(call.name()).equals(BlockingQueryTopic.EVERYTHING)
                        ? owners.all()
                        : owners.failing(call.name());
        return checkRows(call, authorized, instances)
                .filter(row -> states.contains(row.status()) && filter.test(row))
                .map(Row::json);
    }

    CompletableFuture<HttpResponse> nodes(ConsulRequest call) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.NODE_SELECTORS);
        BiPredicate<List<String>, ConsulInstanceData.Node> selection = selection(call);
        return list(call, BlockingQueryTopic.NODES, authorized -> {
            List<ConsulInstance> servers = servers(authorized).toList();
            Set<String> names =
                    new TreeSet<>(authorized.catalog().indexes().byNode().keys());
            names.addAll(authorized.catalog().storedNodes().keySet());
            servers.forEach(server -> names.add(server.node()));
            Stream<ConsulInstance> described =
                    names.stream().flatMap(node -> authorized.findMostTrusted(node, servers).stream());
            return ConsulResponses.Rows.of(described
                    .filter(listing -> selection.test(List.of(), listing.nodeData()))
                    .map(jsonBuilder::node)
                    .filter(filter));
        });
    }

    CompletableFuture<HttpResponse> node(ConsulRequest call) {
        return ofNode(call, NullNode.getInstance(), services -> ConsulJsonBuilder.byField("ID", services));
    }

    CompletableFuture<HttpResponse> nodeServices(ConsulRequest call) {
        return ofNode(call, noNode(), Stream::toList);
    }

    static JsonNode noNode() {
        return ConsulJsonBuilder.object().putNull("Node").putNull("Services");
    }

    Stream<ObjectNode> servicesOf(List<ConsulInstance> onNode, AuthorizedConsulCatalog authorized) {
        return onNode.stream()
                .filter(listing -> !listing.isNodeRecord())
                .map(each -> jsonBuilder.service(authorized.catalog(), each));
    }

    List<ConsulInstance> discoverableOnNode(String node, AuthorizedConsulCatalog authorized) {
        return authorized.discoverableOnNode(node, servers(authorized).toList());
    }

    /** Serves {@code catalog/connect} and {@code health/connect}, which find nothing, because Connect services cannot be registered. */
    CompletableFuture<HttpResponse> connect(ConsulRequest call) {
        return queries.respond(
                call,
                new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, call.name()),
                authorized -> List.of(),
                permission(AccessVerb.DISCOVER, call));
    }

    private CompletableFuture<HttpResponse> ofNode(
            ConsulRequest call, JsonNode ifAbsent, Function<Stream<ObjectNode>, Object> collect) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.SERVICE_SELECTORS);
        return listNode(call, authorized -> {
            List<ConsulInstance> listings = onNode(call, authorized);
            if (listings.isEmpty()) {
                return ifAbsent;
            }
            Stream<ObjectNode> services = servicesOf(listings, authorized).filter(filter);
            return Map.of(
                    "Node",
                    jsonBuilder.node(Collections.max(listings, ConsulInstance.BY_TRUST)),
                    "Services",
                    collect.apply(services));
        });
    }

    /** Runs a query on the requested node. The response for the caller's own node may show the caller's address, so it is not shared. */
    private CompletableFuture<HttpResponse> listNode(
            ConsulRequest call, Function<AuthorizedConsulCatalog, Object> query) {
        BlockingQueryTopic topic = new BlockingQueryTopic(BlockingQueryTopic.Kind.NODE, call.name());
        return isOwnNode(call)
                ? queries.respondUnshared(
                        call,
                        topic,
                        query,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceOrNodeIn(namespace)))
                : list(call, topic, query);
    }

    /**
     * Returns the record and the services of the requested node. The node that {@code agent/self} names always exists for its caller, because
     * consul-template looks it up. A view of unknown age cannot tell that the node has no services.
     */
    private List<ConsulInstance> onNode(ConsulRequest call, AuthorizedConsulCatalog authorized) {
        List<ConsulInstance> listings = discoverableOnNode(call.name(), authorized);
        return listings.isEmpty() && isOwnNode(call) && !authorized.readView().isAgeUnknown()
                ? List.of(StoredConsulNode.unstored(namespace, call.node()))
                : listings;
    }

    private boolean isOwnNode(ConsulRequest call) {
        return call.name().equals(call.node().name()) && !queries.catalogs().isMirrored();
    }

    private Stream<ConsulInstance> servers(AuthorizedConsulCatalog authorized) {
        return queries.servers().instances(authorized).map(authorized.catalog()::listing);
    }

    private CompletableFuture<HttpResponse> ofService(ConsulRequest call, RowType shape) {
        ServiceRead read = serviceRead(call, shape);
        return queries.respond(
                call,
                new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, call.name()),
                authorized -> new ConsulResponses.Rows(read.rows(this, authorized)),
                permission(AccessVerb.DISCOVER, call));
    }

    /** A parsed request for the rows of one service. */
    interface ServiceRead {
        Stream<byte[]> rows(ConsulCatalogQueries queries, AuthorizedConsulCatalog authorized);
    }

    static ServiceRead serviceRead(ConsulRequest call, RowType shape) {
        boolean passing = shape == RowType.HEALTH && call.flag("passing");
        Predicate<Row> filter = filter(
                call,
                switch (shape) {
                    case CATALOG -> ConsulFilterParser.CATALOG_SELECTORS;
                    case HEALTH -> ConsulFilterParser.HEALTH_SELECTORS;
                    case CHECKS -> ConsulFilterParser.CHECK_SELECTORS;
                });
        Predicate<Row> wanted = row ->
                row.nodeCheckId() == null && (!passing || row.status() == CheckStatus.PASSING) && filter.test(row);
        BiPredicate<List<String>, ConsulInstanceData.Node> selection = selection(call);
        List<List<String>> parameters = List.of(
                List.of(Boolean.toString(passing)),
                call.query().getAll("tag"),
                call.parameters("node-meta"),
                call.parameters("filter"));
        return (queries, authorized) -> {
            var query = new ConsulJsonRowCache.ServiceQuery(
                    queries.jsonBuilder(),
                    shape,
                    parameters,
                    instance -> selection.test(instance.tags(), instance.node())
                            ? instance.rows().stream().filter(wanted).toList()
                            : List.of());
            return queries.serviceRows(authorized, call.name(), query).map(Row::json);
        };
    }

    private Stream<Row> serviceRows(
            AuthorizedConsulCatalog authorized, String name, ConsulJsonRowCache.ServiceQuery query) {
        ConsulCatalog catalog = authorized.catalog();
        List<ServiceKey> keys = catalog.keysOf(name)
                .filter(key ->
                        authorized.readView().permissions().allows(RequiredPermission.of(AccessVerb.DISCOVER, key)))
                .toList();
        List<InstanceRows<List<Row>>> services = keys.stream()
                .map(key -> rowCache.select(query, catalog, key, false))
                .toList();
        if (TrafficGroup.excludesPreserved(services)) {
            services = keys.stream()
                    .map(key -> rowCache.select(query, catalog, key, true))
                    .toList();
        }
        Stream<List<Row>> servers = name.equalsIgnoreCase(CONSUL_SERVICE)
                ? queries.servers()
                        .instances(authorized)
                        .map(server -> query.select().apply(rowCache.of(jsonBuilder, catalog, server, query.type())))
                : Stream.empty();
        Stream<List<Row>> registered = services.stream().flatMap(rows -> rows.all().stream());
        return Stream.concat(servers, registered).mapMulti(List::forEach);
    }

    /** Returns the checks of the instances that match the request. Each check of a Consul node appears only once. */
    private Stream<Row> checkRows(
            ConsulRequest call, AuthorizedConsulCatalog authorized, Stream<InstanceView> instances) {
        BiPredicate<List<String>, ConsulInstanceData.Node> selection = selection(call);
        Set<List<String>> nodeChecks = new HashSet<>();
        return instances
                .map(instance -> rowCache.checksOf(jsonBuilder, authorized.catalog(), instance))
                .filter(instance -> selection.test(instance.tags(), instance.node()))
                .mapMulti((instance, rows) -> instance.rows().forEach(row -> {
                    if (row.nodeCheckId() == null
                            || nodeChecks.add(List.of(instance.node().name(), row.nodeCheckId()))) {
                        rows.accept(row);
                    }
                }));
    }

    static Predicate<Row> filter(ConsulRequest call, String selectors) {
        if (call.parameters("filter").isEmpty()) {
            return row -> true;
        }
        Predicate<JsonNode> filter = call.filter(selectors);
        return row -> filter.test(ConsulResponses.tree(row.json()));
    }

    private CompletableFuture<HttpResponse> list(
            ConsulRequest call, BlockingQueryTopic topic, Function<AuthorizedConsulCatalog, Object> query) {
        return queries.respond(
                call,
                topic,
                query,
                RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.anyServiceOrNodeIn(namespace)));
    }

    /**
     * Returns the permission required for the requested service. An invalid service name matches nothing and must not appear in the report
     * of missing permissions, so it requires the verb on any service of the namespace instead.
     */
    static RequiredPermission permission(AccessVerb verb, String namespace, String name) {
        String service = ConsulServiceNames.toRegistry(name);
        return RequiredPermission.of(
                verb,
                PLAIN_NAME.matcher(service).matches()
                        ? new AccessScope(namespace, service)
                        : AccessScope.anyServiceIn(namespace));
    }

    private RequiredPermission permission(AccessVerb verb, ConsulRequest call) {
        return permission(verb, namespace, call.name());
    }

    private Map<String, Set<String>> names(AuthorizedConsulCatalog authorized) {
        Map<String, Set<String>> names = new TreeMap<>(
                queries.servers().listed() && authorized.readView().origin().isLocal()
                        ? Map.of(CONSUL_SERVICE, Set.of())
                        : Map.of());
        authorized
                .catalog()
                .names()
                .filter(authorized::mayDiscover)
                .forEach(name ->
                        names.put(name, authorized.catalog().indexes().tags().get(name)));
        return names;
    }

    private static Stream<ObjectNode> serviceChecks(Stream<ConsulInstance> listings) {
        return ConsulJsonBuilder.checks(listings)
                .filter(check -> !check.path("ServiceID").asText().isEmpty());
    }

    private static Stream<ConsulInstance> selected(
            ConsulRequest call, AuthorizedConsulCatalog authorized, Stream<ConsulInstance> listings) {
        BiPredicate<List<String>, ConsulInstanceData.Node> selection = selection(call);
        return authorized.discoverable(listings).filter(listing -> selection.test(listing.tags(), listing.nodeData()));
    }

    /**
     * Returns a predicate that matches the tags and Consul node of an instance against the {@code tag} and {@code node-meta} parameters.
     */
    private static BiPredicate<List<String>, ConsulInstanceData.Node> selection(ConsulRequest call) {
        Set<String> wanted =
                ignoringCase(call.route().endsWith("/service/") ? call.query().getAll("tag") : List.of());
        List<String[]> pairs = call.parameters("node-meta").stream()
                .map(pair -> pair.split(":", 2))
                .toList();
        if (wanted.isEmpty() && pairs.isEmpty()) {
            return (tags, node) -> true;
        }
        return (tags, node) -> (wanted.isEmpty() || ignoringCase(tags).containsAll(wanted))
                && pairs.stream()
                        .allMatch(pair -> (pair.length == 2 ? pair[1] : "")
                                .equals(node.meta().get(pair[0])));
    }

    private static Set<String> ignoringCase(List<String> tags) {
        Set<String> set = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        set.addAll(tags);
        return set;
    }
}
