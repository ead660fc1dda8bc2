package io.serviceregistry.node.protocol.consul;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.internal.consul.ConsulFilterParser;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryWaiters;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Serves the {@code /v1/agent} reads of the services and checks on the caller's Consul node. The reads are linearizable, because clients
 * use them to verify a registration that they have just made. Without a quorum, they return this node's state with an {@code Age} header,
 * because load balancers poll them, and would take an error for the failure of every service.
 */
record ConsulAgentQueries(
        ConsulCatalogCache catalogs,
        BooleanSupplier hasLeader,
        ConsulResponses responses,
        ConsulJsonBuilder jsonBuilder,
        BlockingQueryWaiters waiters,
        DeferredCheckOutputs outputs) {
    /** How the registry's agent identifies itself in the {@code Via} header. */
    private static final String AGENT = "registry-agent";

    CompletableFuture<HttpResponse> services(ConsulRequest call) {
        boolean consulOnly = call.parameter("registered-through").equals("consul");
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.SERVICE_SELECTORS);
        return respondByField(
                call,
                "ID",
                authorized -> servicesOfNode(call, authorized)
                        .filter(listing -> !consulOnly || listing.followsNode())
                        .map(listing -> jsonBuilder.service(authorized.catalog(), listing))
                        .filter(filter));
    }

    CompletableFuture<HttpResponse> checks(ConsulRequest call) {
        Predicate<JsonNode> filter = call.filter(ConsulFilterParser.CHECK_SELECTORS);
        return respondByField(call, "CheckID", authorized -> {
            Stream<ConsulInstance> node = authorized.visibleToAgent(
                    authorized.catalog().findStoredNode(call.node().name()).map(StoredConsulNode::listing).stream());
            return Stream.concat(servicesOfNode(call, authorized), node)
                    .flatMap(this::localChecks)
                    .filter(filter);
        });
    }

    /** Serves {@code agent/service}. If the request has a {@code hash}, first waits until the definition has another one. */
    CompletableFuture<HttpResponse> service(ConsulRequest call) {
        if (call.parameter("hash").isEmpty()) {
            return definition(call);
        }
        CompletableFuture<Void> timer = new CompletableFuture<>();
        CompletableFuture<Void> timeout =
                call.awaitWithTimeout(ConsulReadOptions.waitMillis(call.parameter("wait")), timer);
        AtomicReference<CompletableFuture<Void>> waiting = new AtomicReference<>(timer);
        var unused = timeout.whenComplete(
                (done, failure) -> Objects.requireNonNull(waiting.get()).complete(null));
        return awaitOtherHash(call, timeout, waiting)
                .whenComplete((done, failure) -> timer.complete(null))
                .thenCompose(done -> definition(call));
    }

    private CompletableFuture<Void> awaitOtherHash(
            ConsulRequest call, CompletableFuture<Void> timeout, AtomicReference<CompletableFuture<Void>> waiting) {
        BlockingQueryTopic topic =
                new BlockingQueryTopic(BlockingQueryTopic.Kind.NODE, call.node().name());
        return read(call).thenCompose(authorized -> {
            if (!contentHash(authorized, requireService(call, authorized)).equals(call.parameter("hash"))) {
                return completedFuture(null);
            }
            CompletableFuture<Void> changed = waiters.add(
                    call.caller().address(), topic, topic.index(authorized.catalog()), catalogs::findCurrent);
            waiting.set(changed);
            if (timeout.isDone()) {
                changed.complete(null);
            }
            return changed.thenComposeAsync(
                    woken -> timeout.isDone() ? timeout : awaitOtherHash(call, timeout, waiting),
                    call.context().eventLoop());
        });
    }

    private CompletableFuture<HttpResponse> definition(ConsulRequest call) {
        return respond(call, catalog -> 1, authorized -> {
            ConsulInstance listing = requireService(call, authorized);
            String hash = contentHash(authorized, listing);
            call.context().setAdditionalResponseHeader("X-Consul-ContentHash", hash);
            return ConsulResponses.json(
                    call,
                    HttpStatus.OK,
                    jsonBuilder.service(authorized.catalog(), listing).put("ContentHash", hash));
        });
    }

    private static String contentHash(AuthorizedConsulCatalog authorized, ConsulInstance listing) {
        return Long.toHexString(new Fingerprint(0)
                .add(ConsulJsonBuilder.definition(authorized.catalog(), listing).toString())
                .value());
    }

    /** Returns the checks that a Consul agent has. {@code serfHealth} is not one of them, because the servers maintain it. */
    private Stream<ObjectNode> localChecks(ConsulInstance listing) {
        return listing.checks().stream()
                .filter(check -> !check.ofNode() || !check.label().id().equals(StoredConsulNode.SERF_HEALTH))
                .map(check -> ConsulJsonBuilder.check(listing, check).put("Output", outputs.latest(listing, check)));
    }

    CompletableFuture<HttpResponse> healthById(ConsulRequest call) {
        return respond(call, catalog -> 1, authorized -> {
            ConsulInstance listing = requireService(call, authorized);
            return healthResponse(call, List.of(listing), health(authorized, listing));
        });
    }

    CompletableFuture<HttpResponse> healthByName(ConsulRequest call) {
        String node = call.node().name();
        return respond(call, catalog -> catalog.countOnNode(node, call.name()), authorized -> {
            List<ConsulInstance> listings = authorized
                    .visibleToAgent(authorized.catalog().ofNode(node, call.name()))
                    .sorted(ConsulInstance.BY_TRUST)
                    .toList();
            authorized.readView().requireKnown(() -> !listings.isEmpty());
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
        BlockingQueryTopic wholeNode =
                new BlockingQueryTopic(BlockingQueryTopic.Kind.NODE, call.node().name());
        return respond(call, wholeNode::estimateInstances, authorized -> {
            ObjectNode json = ConsulJsonBuilder.byField(field, rows.apply(authorized));
            authorized.readView().requireKnown(() -> !json.isEmpty());
            return ConsulResponses.json(call, HttpStatus.OK, json);
        });
    }

    /** {@code instances} estimates how many the response has. */
    private CompletableFuture<HttpResponse> respond(
            ConsulRequest call,
            ToIntFunction<ConsulCatalog> instances,
            Function<AuthorizedConsulCatalog, HttpResponse> responder) {
        return read(call)
                .thenCompose(authorized -> responses.single(
                        call, instances.applyAsInt(authorized.catalog()), () -> responder.apply(authorized)));
    }

    private CompletableFuture<AuthorizedConsulCatalog> read(ConsulRequest call) {
        // An agent repairs the catalog from these reads, so it gets an outdated result only if it asks for one.
        boolean fromAgent = call.request().headers().get("via", "").contains(AGENT);
        if (call.has("consistent") || (fromAgent && !call.has("cached"))) {
            return catalogs.read(call.caller(), ReadConsistencyParameters.LINEARIZABLE, RequiredPermission.ANY_GRANT);
        }
        return catalogs.readEvenWithoutQuorum(call.caller(), hasLeader.getAsBoolean(), RequiredPermission.ANY_GRANT)
                .thenApply(authorized -> {
                    authorized
                            .readView()
                            .ageMillis()
                            .ifPresent(millis -> call.context().setAdditionalResponseHeader("Age", millis / 1_000));
                    return authorized;
                });
    }

    private ObjectNode health(AuthorizedConsulCatalog authorized, ConsulInstance listing) {
        ObjectNode json = ConsulJsonBuilder.object().put("AggregatedStatus", aggregate(List.of(listing)));
        json.set("Service", jsonBuilder.service(authorized.catalog(), listing));
        localChecks(listing).forEach(json.putArray("Checks")::add);
        return json;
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
                .sorted(ConsulInstance.BY_TRUST);
    }

    private static ConsulInstance requireService(ConsulRequest call, AuthorizedConsulCatalog authorized) {
        Optional<ConsulInstance> found = authorized
                .visibleToAgent(authorized.catalog().withId(call.node().name(), call.name()))
                .max(ConsulInstance.BY_TRUST);
        authorized.readView().requireKnown(found::isPresent);
        return found.orElseThrow(() -> ConsulApiException.unknown("service", call.name()));
    }
}
