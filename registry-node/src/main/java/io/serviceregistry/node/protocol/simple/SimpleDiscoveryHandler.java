package io.serviceregistry.node.protocol.simple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceResult;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServicesResult;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.StalenessHeader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Handles the read endpoints of the simple HTTP API: looking up one service and listing all services. */
record SimpleDiscoveryHandler(DiscoveryOperations discovery, InstanceOrderer orderer, CallableInstanceCache callable) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final ResponseHeaders HEADERS =
            ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON).build();

    // Estimated memory for one instance and for the list of services, covering both the JSON tree and its text.
    private static final int INSTANCE_BYTES = 1 << 10;
    private static final int LIST_BYTES = 1 << 20;

    HttpResponse discover(ServiceRequestContext ctx, String service) {
        return respond(ctx, service, (instances, json) -> json.discovered(service, instances));
    }

    HttpResponse instances(ServiceRequestContext ctx, String service) {
        return respond(ctx, service, (instances, json) -> json.listed(instances));
    }

    /** Lists all services, with instance counts or addresses depending on the {@code format} parameter. */
    HttpResponse services(ServiceRequestContext ctx) {
        return SimpleApiResponses.respond(CallKind.READ, () -> {
            String format = ctx.queryParams().get("format", "counts");
            if (!format.equals("counts") && !format.equals("addresses")) {
                throw new FieldValidationException("format", format, "one of addresses, counts");
            }
            ReadConsistencyParameters read = DiscoverParameters.consistency(ctx.queryParams());
            boolean counts = format.equals("counts");
            ObjectNode services = JsonNodeFactory.instance.objectNode();
            Consumer<ServicesResult> onPage =
                    counts ? page -> addCounts(services, page) : page -> addAddresses(services, page);
            return MemoryLimitedResponses.reservation(ctx)
                    .build(
                            LIST_BYTES,
                            () -> readPages(HttpCallerResolver.of(ctx, ConsumerProtocol.SIMPLE), read, "", onPage))
                    .thenCompose(readPages -> readPages)
                    .thenApply(first ->
                            StalenessHeader.addTo(ok(ctx, counts ? counts(services) : services), first.from()));
        });
    }

    private HttpResponse respond(
            ServiceRequestContext ctx,
            String service,
            BiFunction<List<InstanceView>, SimpleInstanceJson, JsonNode> toJson) {
        return SimpleApiResponses.respond(CallKind.READ, () -> {
            DiscoverParameters params = DiscoverParameters.read(service, ctx.queryParams());
            return lookUp(HttpCallerResolver.of(ctx, ConsumerProtocol.SIMPLE), params)
                    .thenCompose(result -> {
                        long size =
                                Math.min(params.limit(), result.from().view().sizeOf(result.service()));
                        Supplier<HttpResponse> response = () -> select(result, params)
                                .map(instances -> StalenessHeader.addTo(
                                        ok(ctx, toJson.apply(instances, json(result))), result.from()))
                                .orElseGet(() ->
                                        SimpleApiResponses.notFound("no instance of " + service + " is registered"));
                        return MemoryLimitedResponses.build(ctx, size * INSTANCE_BYTES, response);
                    });
        });
    }

    private static HttpResponse ok(ServiceRequestContext ctx, JsonNode json) {
        return MemoryLimitedResponses.send(ctx, HEADERS, out -> JSON.writeValue(out, json));
    }

    private CompletableFuture<ServiceResult> lookUp(ApiCaller caller, DiscoverParameters params) {
        try {
            return discovery.discover(caller, params.query());
        } catch (FieldValidationException e) {
            throw e.field().equals("selector") ? DiscoverParameters.tooManyFilters() : e;
        }
    }

    /** Returns the instances to send: an empty list if none can be called, or an empty optional if the service does not exist. */
    private Optional<List<InstanceView>> select(ServiceResult result, DiscoverParameters params) {
        if (result.from().view().sizeOf(result.service()) == 0) {
            return Optional.empty();
        }
        var candidates =
                callable.of(result.from(), result.service(), result.criteria().selector());
        return Optional.of(orderer.first(params.limit(), result.service(), candidates, params.order()));
    }

    private static SimpleInstanceJson json(ServiceResult result) {
        return new SimpleInstanceJson(result.from().state().timeMillis());
    }

    /** Reads all pages of the service list, and returns the first and so oldest. Each is a separate read, so revisions may differ. */
    private CompletableFuture<ServicesResult> readPages(
            ApiCaller caller, ReadConsistencyParameters read, String token, Consumer<ServicesResult> onPage) {
        return discovery.services(caller, "", PageSize.MAX, token, read).thenCompose(page -> {
            onPage.accept(page);
            return page.nextPageToken().isEmpty()
                    ? CompletableFuture.completedFuture(page)
                    : readPages(caller, read, page.nextPageToken(), onPage).thenApply(next -> page);
        });
    }

    private static void addCounts(ObjectNode services, ServicesResult page) {
        page.services()
                .forEach(each -> services.putObject(each.service().service())
                        .put("total_instances", each.total())
                        .put("active_instances", each.healthy()));
    }

    private static ObjectNode counts(ObjectNode services) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.set("services", services);
        json.put("total_services", services.size());
        return json;
    }

    private void addAddresses(ObjectNode services, ServicesResult page) {
        page.from().recordNamespaceRead(InstanceValidator.DEFAULT_NAMESPACE);
        page.services().forEach(each -> {
            ArrayNode addresses = services.putArray(each.service().service());
            callable.of(page.from(), each.service(), InstanceSelector.ALL)
                    .byId()
                    .forEach(instance -> addresses.add(SimpleInstanceJson.address(instance)));
        });
    }
}
