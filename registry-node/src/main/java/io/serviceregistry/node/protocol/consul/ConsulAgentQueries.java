package io.serviceregistry.node.protocol.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulNodeOwnership;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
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
record ConsulAgentQueries(ConsulCatalogCache catalogs, ConsulResponses responses, ConsulJsonBuilder jsonBuilder) {
    CompletableFuture<HttpResponse> services(ConsulRequest call) {
        Predicate<JsonNode> filter = ConsulFilterParser.parse(call, ConsulFilterParser.SERVICE_SELECTORS);
        return respondByField(
                call,
                "ID",
                authorized -> servicesOfNode(call, authorized)
                        .map(listing -> jsonBuilder.service(authorized.catalog(), listing))
                        .filter(filter));
    }

    CompletableFuture<HttpResponse> checks(ConsulRequest call) {
        Predicate<JsonNode> filter = ConsulFilterParser.parse(call, ConsulFilterParser.CHECK_SELECTORS);
        return respondByField(
                call,
                "CheckID",
                authorized -> ConsulJsonBuilder.checks(servicesOfNode(call, authorized))
                        .filter(filter));
    }

    CompletableFuture<HttpResponse> service(ConsulRequest call) {
        if (!call.parameter("hash").isEmpty()) {
            throw ConsulApiException.invalid(
                    "Blocking queries with ?hash are not supported by this registry: use /v1/health/service with ?index");
        }
        return respond(call, authorized -> {
            ObjectNode service = jsonBuilder.service(authorized.catalog(), requireService(call, authorized));
            return ConsulResponses.json(
                    call,
                    HttpStatus.OK,
                    service.put("ContentHash", service.path("ModifyIndex").asText()));
        });
    }

    CompletableFuture<HttpResponse> healthById(ConsulRequest call) {
        return respond(call, authorized -> {
            ConsulInstance listing = requireService(call, authorized);
            return healthResponse(call, List.of(listing), health(authorized, listing));
        });
    }

    CompletableFuture<HttpResponse> healthByName(ConsulRequest call) {
        return respond(call, authorized -> {
            List<ConsulInstance> listings = servicesOfNode(call, authorized)
                    .filter(listing -> listing.name().equals(call.name()))
                    .toList();
            if (listings.isEmpty()) {
                throw new ConsulApiException(404, "ServiceName " + MessageEscaper.quote(call.name()) + " Not Found");
            }
            return healthResponse(
                    call,
                    listings,
                    listings.stream()
                            .map(listing -> health(authorized, listing))
                            .toList());
        });
    }

    private CompletableFuture<HttpResponse> respondByField(
            ConsulRequest call, String field, Function<AuthorizedConsulCatalog, Stream<ObjectNode>> rows) {
        return respond(
                call,
                authorized -> ConsulResponses.json(
                        call, HttpStatus.OK, ConsulJsonBuilder.byField(field, rows.apply(authorized))));
    }

    private CompletableFuture<HttpResponse> respond(
            ConsulRequest call, Function<AuthorizedConsulCatalog, HttpResponse> responder) {
        return catalogs.read(call.caller(), ReadConsistencyParameters.LINEARIZABLE, RequiredPermission.ANY_GRANT)
                .thenCompose(authorized -> responses.single(
                        call,
                        new BlockingQueryTopic(
                                        BlockingQueryTopic.Kind.NODE,
                                        call.node().name())
                                .estimateInstances(authorized.catalog()),
                        () -> responder.apply(authorized)));
    }

    private ObjectNode health(AuthorizedConsulCatalog authorized, ConsulInstance listing) {
        return jsonBuilder
                .health(authorized.catalog(), listing)
                .put("AggregatedStatus", aggregate(List.of(listing)))
                .without("Node");
    }

    private static HttpResponse healthResponse(ConsulRequest call, List<ConsulInstance> listings, Object json) {
        String statusName = aggregate(listings);
        HttpStatus status = switch (statusName) {
            case "passing" -> HttpStatus.OK;
            case "warning" -> HttpStatus.TOO_MANY_REQUESTS;
            default -> HttpStatus.SERVICE_UNAVAILABLE;
        };
        boolean text = call.parameter("format").equals("text")
                || call.request().headers().get("accept", "").startsWith("text/plain");
        return text
                ? HttpResponse.of(status, MediaType.PLAIN_TEXT_UTF_8, statusName)
                : ConsulResponses.json(call, status, json);
    }

    private static String aggregate(List<ConsulInstance> listings) {
        boolean inMaintenance = listings.stream()
                .flatMap(listing -> listing.checks().stream())
                .anyMatch(check -> check.label().type().equals(ConsulInstance.MAINTENANCE));
        return inMaintenance
                ? ConsulInstance.MAINTENANCE
                : ConsulInstance.statusName(listings.stream()
                        .map(ConsulInstance::status)
                        .max(Comparator.naturalOrder())
                        .orElseThrow());
    }

    private static Stream<ConsulInstance> servicesOfNode(ConsulRequest call, AuthorizedConsulCatalog authorized) {
        return authorized
                .visibleToAgent(authorized.catalog().ofNode(call.node().name()))
                .sorted(ConsulNodeOwnership.BY_TRUST);
    }

    private static ConsulInstance requireService(ConsulRequest call, AuthorizedConsulCatalog authorized) {
        return authorized
                .visibleToAgent(authorized.catalog().withId(call.node().name(), call.name()))
                .max(ConsulNodeOwnership.BY_TRUST)
                .orElseThrow(() -> ConsulApiException.unknown("service", call.name()));
    }
}
