package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.consul.EncodedRows.Row;
import io.serviceregistry.node.consul.EncodedRows.Shape;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.DeniedException;
import java.util.Collections;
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
import java.util.stream.Stream;

/** Serves the reads of Consul's {@code /v1/catalog} and {@code /v1/health} endpoints. */
record CatalogQueries(Queries queries, Shapes shapes, EncodedRows encoded, String namespace) {
    /** The name of the service that represents Consul's own servers. Every unfiltered list of services includes it. */
    static final String CONSUL = "consul";

    /**
     * Lists the services that the caller may discover. The unfiltered, non-blocking form requires no permission, because Spring's health
     * indicator calls it and would report the application as unhealthy on an error.
     */
    CompletableFuture<HttpResponse> services(Call call) {
        if (call.parameters("filter").isEmpty() && call.parameters("node-meta").isEmpty()) {
            // Callers without any grant must not occupy blocking query slots.
            Need[] needs = call.has("index") ? new Need[] {Need.ANY_GRANT} : new Need[0];
            return queries.answer(call, Topic.NAMES, CatalogQueries::names, needs);
        }
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_ROW);
        return list(call, Topic.EVERYTHING, seen -> {
            Map<String, Set<String>> names = new TreeMap<>();
            chosen(call, seen, seen.catalog().all())
                    .filter(listing -> filter.test(shapes.row(seen.catalog(), listing)))
                    .forEach(listing -> names.computeIfAbsent(listing.name(), name -> new TreeSet<>())
                            .addAll(listing.document().service().tags()));
            return names;
        });
    }

    CompletableFuture<HttpResponse> service(Call call) {
        return ofService(call, FilterText.OF_ROW, Shape.CATALOG, row -> true);
    }

    CompletableFuture<HttpResponse> health(Call call) {
        boolean passing = call.flag("passing");
        return ofService(
                call, FilterText.OF_HEALTH, Shape.HEALTH, row -> !passing || row.status() == CheckStatus.PASSING);
    }

    /**
     * Lists the checks of a service. A caller that may register but not discover the service gets the checks on its own Consul node,
     * because Spring reads its maintenance status from this endpoint.
     */
    CompletableFuture<HttpResponse> checks(Call call) {
        Function<Seen, Object> own = seen -> serviceChecks(seen.catalog()
                        .ofNode(call.node().name())
                        .filter(listing -> listing.name().equals(call.name())))
                .filter(FilterText.read(call, FilterText.OF_CHECK))
                .toList();
        return ofService(call, FilterText.OF_CHECK, Shape.CHECKS, row -> !row.ofNode())
                .exceptionallyCompose(failure -> Failures.cause(failure) instanceof DeniedException
                        ? queries.answerAlone(
                                call, new Topic(Topic.Kind.SERVICE, call.name()), own, need(Verb.REGISTER, call))
                        : failedFuture(failure));
    }

    CompletableFuture<HttpResponse> checksOfNode(Call call) {
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_CHECK);
        return list(
                call,
                new Topic(Topic.Kind.NODE, call.name()),
                seen -> Answers.Rows.of(
                        Shapes.checks(seen.discoverable(seen.catalog().ofNode(call.name())))
                                .filter(filter)));
    }

    CompletableFuture<HttpResponse> checksInState(Call call) {
        Set<CheckStatus> states = call.name().equals("any")
                ? EnumSet.allOf(CheckStatus.class)
                : EnumSet.of(Definition.status(call.name()));
        Predicate<Row> filter = filter(call, FilterText.OF_CHECK);
        return list(
                call,
                Topic.EVERYTHING,
                seen -> new Answers.Rows(rows(call, seen, seen.catalog().instances(), Shape.CHECKS)
                        .filter(row -> states.contains(row.status()) && filter.test(row))
                        .map(Row::json)));
    }

    CompletableFuture<HttpResponse> nodes(Call call) {
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_NODE);
        return list(
                call,
                Topic.EVERYTHING,
                seen -> Answers.Rows.of(seen.catalog().lookups().byNode().names().stream()
                        .flatMap(node ->
                                chosen(call, seen, seen.catalog().ofNode(node)).max(NodeClaims.BY_TRUST).stream())
                        .map(listing -> shapes.node(listing.document().node()))
                        .filter(filter)));
    }

    CompletableFuture<HttpResponse> node(Call call) {
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_SERVICE);
        return list(call, new Topic(Topic.Kind.NODE, call.name()), seen -> {
            List<Listing> listings = seen.discoverable(seen.catalog().ofNode(call.name()))
                    .sorted(NodeClaims.BY_TRUST)
                    .toList();
            return listings.isEmpty()
                    ? NullNode.getInstance()
                    : Map.of(
                            "Node",
                                    shapes.node(Collections.max(listings, NodeClaims.BY_TRUST)
                                            .document()
                                            .node()),
                            "Services",
                                    Shapes.byField(
                                            "ID",
                                            listings.stream()
                                                    .map(each -> shapes.service(seen.catalog(), each))
                                                    .filter(filter)));
        });
    }

    private CompletableFuture<HttpResponse> ofService(Call call, String selectors, Shape shape, Predicate<Row> wanted) {
        Predicate<Row> filter = wanted.and(filter(call, selectors));
        return queries.answer(
                call,
                new Topic(Topic.Kind.SERVICE, call.name()),
                seen -> new Answers.Rows(rows(call, seen, seen.catalog().instancesOf(call.name()), shape)
                        .filter(filter)
                        .map(Row::json)),
                need(Verb.DISCOVER, call));
    }

    /**
     * Returns the JSON rows of the instances that match the request and that the caller may discover. The maintenance check of a Consul
     * node appears only once.
     */
    private Stream<Row> rows(Call call, Seen seen, Stream<InstanceView> instances, Shape shape) {
        BiPredicate<List<String>, Document.Node> selection = selection(call);
        Set<String> inMaintenance = new HashSet<>();
        return instances
                .filter(seen::mayDiscover)
                .map(instance -> encoded.of(seen.catalog(), instance, shape))
                .filter(instance -> selection.test(instance.tags(), instance.node()))
                .mapMulti((instance, rows) -> instance.rows().forEach(row -> {
                    if (!row.ofNode() || inMaintenance.add(instance.node().name())) {
                        rows.accept(row);
                    }
                }));
    }

    private static Predicate<Row> filter(Call call, String selectors) {
        if (call.parameters("filter").isEmpty()) {
            return row -> true;
        }
        Predicate<JsonNode> filter = FilterText.read(call, selectors);
        return row -> filter.test(Answers.tree(row.json()));
    }

    private CompletableFuture<HttpResponse> list(Call call, Topic topic, Function<Seen, Object> answer) {
        return queries.answer(call, topic, answer, Need.of(Verb.DISCOVER, Scope.somethingIn(namespace)));
    }

    /**
     * Returns the permission required for the requested service. An invalid service name matches nothing and must not appear in the report
     * of missing permissions, so it requires the verb on any service of the namespace instead.
     */
    private Need need(Verb verb, Call call) {
        String service = ServiceNames.toRegistry(call.name());
        return Need.of(
                verb, service.matches("[\\w.-]{1,255}") ? new Scope(namespace, service) : Scope.somethingIn(namespace));
    }

    private static Map<String, Set<String>> names(Seen seen) {
        Map<String, Set<String>> names = new TreeMap<>(Map.of(CONSUL, Set.of()));
        seen.catalog()
                .names()
                .filter(seen::mayDiscover)
                .forEach(name -> names.put(name, seen.catalog().lookups().tags().of(name)));
        return names;
    }

    private static Stream<ObjectNode> serviceChecks(Stream<Listing> listings) {
        return Shapes.checks(listings)
                .filter(check -> !check.path("ServiceID").asText().isEmpty());
    }

    private static Stream<Listing> chosen(Call call, Seen seen, Stream<Listing> listings) {
        BiPredicate<List<String>, Document.Node> selection = selection(call);
        return seen.discoverable(listings)
                .filter(listing -> selection.test(
                        listing.document().service().tags(), listing.document().node()));
    }

    /**
     * Returns a predicate that matches the tags and Consul node of an instance against the {@code tag} and {@code node-meta} parameters.
     */
    private static BiPredicate<List<String>, Document.Node> selection(Call call) {
        List<String> wanted = call.parameters("tag");
        List<String[]> pairs = call.parameters("node-meta").stream()
                .map(pair -> pair.split(":", 2))
                .toList();
        if (wanted.isEmpty() && pairs.isEmpty()) {
            return (tags, node) -> true;
        }
        return (tags, node) -> wanted.stream().allMatch(tag -> tags.stream().anyMatch(tag::equalsIgnoreCase))
                && pairs.stream()
                        .allMatch(pair -> (pair.length == 2 ? pair[1] : "")
                                .equals(node.meta().get(pair[0])));
    }
}
