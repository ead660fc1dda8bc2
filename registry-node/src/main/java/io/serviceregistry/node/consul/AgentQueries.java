package io.serviceregistry.node.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.service.ReadOptions;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Serves the {@code /v1/agent} reads of the services and checks on the caller's Consul node. The reads are linearizable, because clients
 * use them to verify a registration that they have just made.
 */
record AgentQueries(Catalogs catalogs, Answers answers, Shapes shapes) {
    CompletableFuture<HttpResponse> services(Call call) {
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_SERVICE);
        return answer(
                call,
                seen -> Answers.json(
                        call,
                        HttpStatus.OK,
                        Shapes.byField(
                                "ID",
                                all(call, seen)
                                        .map(listing -> shapes.service(seen.catalog(), listing))
                                        .filter(filter))));
    }

    CompletableFuture<HttpResponse> checks(Call call) {
        Predicate<JsonNode> filter = FilterText.read(call, FilterText.OF_CHECK);
        return answer(
                call,
                seen -> Answers.json(
                        call,
                        HttpStatus.OK,
                        Shapes.byField("CheckID", Shapes.checks(all(call, seen)).filter(filter))));
    }

    CompletableFuture<HttpResponse> service(Call call) {
        if (!call.parameter("hash").isEmpty()) {
            throw Refusal.invalid("Blocking queries with ?hash are not supported by this registry");
        }
        return answer(call, seen -> {
            ObjectNode service = shapes.service(seen.catalog(), one(call, seen));
            return Answers.json(
                    call,
                    HttpStatus.OK,
                    service.put("ContentHash", service.path("ModifyIndex").asText()));
        });
    }

    CompletableFuture<HttpResponse> healthById(Call call) {
        return answer(call, seen -> {
            Listing listing = one(call, seen);
            return verdict(call, List.of(listing), health(seen, listing));
        });
    }

    CompletableFuture<HttpResponse> healthByName(Call call) {
        return answer(call, seen -> {
            List<Listing> listings = all(call, seen)
                    .filter(listing -> listing.name().equals(call.name()))
                    .toList();
            if (listings.isEmpty()) {
                throw new Refusal(404, "ServiceName " + Quoted.of(call.name()) + " Not Found");
            }
            return verdict(
                    call,
                    listings,
                    listings.stream().map(listing -> health(seen, listing)).toList());
        });
    }

    private CompletableFuture<HttpResponse> answer(Call call, Function<Seen, HttpResponse> answer) {
        return catalogs.read(call.caller(), ReadOptions.LINEARIZABLE, Need.ANY_GRANT)
                .thenCompose(seen -> answers.single(
                        call,
                        new Topic(Topic.Kind.NODE, call.node().name()).instances(seen.catalog()),
                        () -> answer.apply(seen)));
    }

    private ObjectNode health(Seen seen, Listing listing) {
        return shapes.health(seen.catalog(), listing)
                .put("AggregatedStatus", aggregate(List.of(listing)))
                .without("Node");
    }

    private static HttpResponse verdict(Call call, List<Listing> listings, Object json) {
        String word = aggregate(listings);
        HttpStatus status = switch (word) {
            case "passing" -> HttpStatus.OK;
            case "warning" -> HttpStatus.TOO_MANY_REQUESTS;
            default -> HttpStatus.SERVICE_UNAVAILABLE;
        };
        boolean text = call.parameter("format").equals("text")
                || call.request().headers().get("accept", "").startsWith("text/plain");
        return text ? HttpResponse.of(status, MediaType.PLAIN_TEXT_UTF_8, word) : Answers.json(call, status, json);
    }

    private static String aggregate(List<Listing> listings) {
        boolean away = listings.stream()
                .flatMap(listing -> listing.checks().stream())
                .anyMatch(check -> check.label().type().equals(Listing.MAINTENANCE));
        return away
                ? Listing.MAINTENANCE
                : Listing.word(listings.stream()
                        .map(Listing::status)
                        .max(Comparator.naturalOrder())
                        .orElseThrow());
    }

    private static Stream<Listing> all(Call call, Seen seen) {
        return seen.own(seen.catalog().ofNode(call.node().name())).sorted(NodeClaims.BY_TRUST);
    }

    private static Listing one(Call call, Seen seen) {
        return seen.own(seen.catalog().withId(call.node().name(), call.name()))
                .max(NodeClaims.BY_TRUST)
                .orElseThrow(() -> Refusal.unknown("service", call.name()));
    }
}
