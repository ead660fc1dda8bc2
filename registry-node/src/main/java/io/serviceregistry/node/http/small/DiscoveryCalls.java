package io.serviceregistry.node.http.small;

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
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.http.AgeHeader;
import io.serviceregistry.node.http.BudgetedResponses;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.Discovery.EmptyReason;
import io.serviceregistry.node.service.Discovery.ServiceAnswer;
import io.serviceregistry.node.service.Discovery.ServicesAnswer;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.service.ReadOptions;
import io.serviceregistry.node.service.Selection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** Handles the read endpoints of the simple HTTP API: looking up one service and listing all services. */
record DiscoveryCalls(Discovery discovery, Balancer balancer) {
    private static final JsonMapper JSON = new JsonMapper();
    private static final ResponseHeaders HEADERS =
            ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.JSON).build();

    // Estimated memory for one instance and for the list of services, covering both the JSON tree and its text.
    private static final int INSTANCE_BYTES = 1 << 10;
    private static final int LIST_BYTES = 1 << 20;

    HttpResponse discover(ServiceRequestContext ctx, String service) {
        return answer(ctx, service, (instances, json) -> json.discovered(service, instances));
    }

    HttpResponse instances(ServiceRequestContext ctx, String service) {
        return answer(ctx, service, (instances, json) -> json.listed(instances));
    }

    /** Lists all services, with instance counts or addresses depending on the {@code format} parameter. */
    HttpResponse services(ServiceRequestContext ctx) {
        return Call.answer(Kind.READ, () -> {
            String format = ctx.queryParams().get("format", "counts");
            if (!format.equals("counts") && !format.equals("addresses")) {
                throw new InvalidFieldException("format", format, "one of addresses, counts");
            }
            boolean counts = format.equals("counts");
            ObjectNode services = JsonNodeFactory.instance.objectNode();
            Consumer<ServicesAnswer> onPage =
                    counts ? page -> addCounts(services, page) : page -> addAddresses(services, page);
            return BudgetedResponses.reservation(ctx)
                    .build(LIST_BYTES, () -> pages(HttpCallers.of(ctx), "", onPage))
                    .thenCompose(pages -> pages)
                    .thenApply(done -> ok(ctx, counts ? counts(services) : services));
        });
    }

    private HttpResponse answer(
            ServiceRequestContext ctx, String service, BiFunction<List<InstanceView>, InstanceJson, JsonNode> toJson) {
        return Call.answer(Kind.READ, () -> {
            DiscoverParameters asked = DiscoverParameters.read(service, ctx.queryParams());
            return found(HttpCallers.of(ctx), asked).thenCompose(answer -> {
                long size = Math.min(asked.limit(), answer.from().view().sizeOf(answer.service()));
                return BudgetedResponses.build(
                        ctx,
                        size * INSTANCE_BYTES,
                        () -> chosen(answer, asked)
                                .map(instances ->
                                        AgeHeader.on(ok(ctx, toJson.apply(instances, json(answer))), answer.from()))
                                .orElseGet(() -> Call.notFound("no instance of " + service + " is registered")));
            });
        });
    }

    private static HttpResponse ok(ServiceRequestContext ctx, JsonNode json) {
        return BudgetedResponses.send(ctx, HEADERS, out -> JSON.writeValue(out, json));
    }

    private CompletableFuture<ServiceAnswer> found(Caller caller, DiscoverParameters asked) {
        try {
            return discovery.discover(caller, asked.query());
        } catch (InvalidFieldException e) {
            throw e.field().equals("selector") ? e.under(DiscoverParameters.SELECTING) : e;
        }
    }

    /** Returns the instances to send: an empty list if none can be called, or an empty optional if the service does not exist. */
    private Optional<List<InstanceView>> chosen(ServiceAnswer answer, DiscoverParameters asked) {
        Selection selection = Selection.of(answer.from().view(), answer.service(), answer.choice());
        if (selection.emptyReason().equals(Optional.of(EmptyReason.NO_SUCH_SERVICE))) {
            return Optional.empty();
        }
        List<InstanceView> callable =
                selection.instances().stream().filter(InstanceJson::hasAddress).toList();
        List<InstanceView> arranged = balancer.arrange(answer.service(), callable, asked.order());
        return Optional.of(arranged.subList(0, Math.min(asked.limit(), arranged.size())));
    }

    private static InstanceJson json(ServiceAnswer answer) {
        return new InstanceJson(answer.from().state().timeMillis());
    }

    /** Reads all pages of the service list. Each page is a separate linearizable read, so their revisions may differ. */
    private CompletableFuture<ServicesAnswer> pages(Caller caller, String token, Consumer<ServicesAnswer> onPage) {
        return discovery
                .services(caller, "", Discovery.MAX_PAGE_SIZE, token, ReadOptions.LINEARIZABLE)
                .thenCompose(page -> {
                    onPage.accept(page);
                    return page.nextPageToken().isEmpty()
                            ? CompletableFuture.completedFuture(page)
                            : pages(caller, page.nextPageToken(), onPage);
                });
    }

    private static void addCounts(ObjectNode services, ServicesAnswer page) {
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

    private static void addAddresses(ObjectNode services, ServicesAnswer page) {
        page.services().forEach(each -> {
            ArrayNode addresses = services.putArray(each.service().service());
            page.from().view().instancesOf(each.service()).stream()
                    .filter(InstanceView::answersAsHealthy)
                    .filter(InstanceJson::hasAddress)
                    .forEach(instance -> addresses.add(InstanceJson.address(instance)));
        });
    }
}
