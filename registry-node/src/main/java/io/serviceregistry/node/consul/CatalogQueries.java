package io.serviceregistry.node.consul;

import static java.util.concurrent.CompletableFuture.failedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.DeniedException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The reads of {@code /v1/catalog} and {@code /v1/health}. */
record CatalogQueries(Queries queries, Shapes shapes, String namespace) {
    /** The service of Consul's own servers, which every list has. */
    static final String CONSUL = "consul";

    /** Needs no right, and lists what the caller may see: an error here would make Spring's health page report its service sick. */
    CompletableFuture<HttpResponse> services(Call call) {
        if (call.parameters("filter").isEmpty() && call.parameters("node-meta").isEmpty()) {
            // Strangers get no place to wait.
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
        return ofService(
                call, FilterText.OF_ROW, (catalog, listings) -> listings.map(listing -> shapes.row(catalog, listing)));
    }

    CompletableFuture<HttpResponse> health(Call call) {
        boolean passing = call.flag("passing");
        return ofService(
                call,
                FilterText.OF_HEALTH,
                (catalog, listings) -> listings.filter(listing -> !passing || listing.status() == CheckStatus.PASSING)
                        .map(listing -> shapes.health(catalog, listing)));
    }

    /** Spring asks here whether it is in maintenance, so who may only register the service is shown the checks of his node. */
    CompletableFuture<HttpResponse> checks(Call call) {
        Function<Seen, Object> own = seen -> serviceChecks(seen.catalog()
                        .ofNode(call.node().name())
                        .filter(listing -> listing.name().equals(call.name())))
                .filter(FilterText.read(call, FilterText.OF_CHECK))
                .toList();
        return ofService(call, FilterText.OF_CHECK, (catalog, listings) -> serviceChecks(listings))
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
                seen -> new Answers.Rows(
                        Shapes.checks(seen.discoverable(seen.catalog().ofNode(call.name())))
                                .filter(filter)));
    }

    CompletableFuture<HttpResponse> checksInState(Call call) {
        String state = call.name().equals("any") ? "" : Listing.word(Definition.status(call.name()));
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_CHECK)
                .and(check -> state.isEmpty() || check.path("Status").asText().equals(state));
        return list(
                call,
                Topic.EVERYTHING,
                seen -> new Answers.Rows(
                        Shapes.checks(chosen(call, seen, seen.catalog().all())).filter(filter)));
    }

    CompletableFuture<HttpResponse> nodes(Call call) {
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_NODE);
        return list(
                call,
                Topic.EVERYTHING,
                seen -> new Answers.Rows(seen.catalog().lookups().byNode().names().stream()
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

    private CompletableFuture<HttpResponse> ofService(
            Call call, String selectors, BiFunction<Catalog, Stream<Listing>, Stream<ObjectNode>> rows) {
        Predicate<JsonNode> filter = FilterText.read(call, selectors);
        return queries.answer(
                call,
                new Topic(Topic.Kind.SERVICE, call.name()),
                seen -> new Answers.Rows(rows.apply(
                                seen.catalog(),
                                chosen(call, seen, seen.catalog().ofService(call.name())))
                        .filter(filter)),
                need(Verb.DISCOVER, call));
    }

    private CompletableFuture<HttpResponse> list(Call call, Topic topic, Function<Seen, Object> answer) {
        return queries.answer(call, topic, answer, Need.of(Verb.DISCOVER, Scope.somethingIn(namespace)));
    }

    /** A name that no service can have finds nothing, and must not come into the notes on missing rights. */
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
        List<String> tags = call.parameters("tag");
        List<String> pairs = call.parameters("node-meta");
        return seen.discoverable(listings)
                .filter(listing -> tags.stream()
                        .allMatch(tag ->
                                listing.document().service().tags().stream().anyMatch(tag::equalsIgnoreCase)))
                .filter(listing -> pairs.stream()
                        .map(pair -> pair.split(":", 2))
                        .allMatch(pair -> (pair.length == 2 ? pair[1] : "")
                                .equals(listing.document().node().meta().get(pair[0]))));
    }
}
