package io.serviceregistry.node.protocol.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CaseInsensitiveServiceFinder;
import io.serviceregistry.node.api.view.FailoverCandidates;
import io.serviceregistry.node.api.view.FederatedCatalog;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.catalog.ConsulDatacenters;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.ConsulServiceNames;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Serves {@code /v1/query/NAME/execute} as if every service had a prepared query that fails over to the remote clusters. Like a prepared
 * query in Consul, it never blocks. Thread-safe.
 */
record ConsulFailoverQueries(
        FederatedCatalog federation,
        ConsulDatacenters datacenters,
        ConsulBlockingQueries queries,
        ConsulJsonRowCache rowCache,
        ConsulJsonBuilder jsonBuilder) {
    static final String PATH = "query/";
    static final String PATH_SUFFIX = "/execute";

    CompletableFuture<HttpResponse> execute(ConsulRequest call) {
        String service = call.name().substring(0, call.name().length() - PATH_SUFFIX.length());
        int limit = limit(call);
        boolean connect = call.flag("connect"); // Connect services cannot be registered
        ServiceKey key = new ServiceKey(queries.catalogs().namespace(), ConsulServiceNames.toRegistry(service));
        return candidates(call, ConsulCatalogQueries.permission(AccessVerb.DISCOVER, key.namespace(), service))
                .thenCompose(candidates -> {
                    Function<AuthorizedReadView, List<InstanceRows<InstanceView>>> healthy =
                            from -> connect ? List.of() : healthy(from, key);
                    AuthorizedReadView best = candidates.chooseByCount(healthy.andThen(TrafficGroup::count), 1);
                    best.recordRead(key);
                    FailoverCandidates.Group chosen =
                            new FailoverCandidates.Group(best, TrafficGroup.select(healthy.apply(best)));
                    chosen.from().requireKnown(() -> !chosen.healthy().isEmpty());
                    int failovers = chosen.healthy().isEmpty()
                            ? candidates.views().size() - 1
                            : positionOf(chosen.from(), candidates);
                    ConsulDatacenters.Datacenter datacenter = datacenters.of(call, chosen.from());
                    Result result = new Result(service, datacenter.name(), chosen.healthy(), limit, failovers);
                    return datacenter
                            .catalogs()
                            .at(chosen.from())
                            .thenCompose(authorized -> queries.responses()
                                    .apply(new BlockingQueryTopic(BlockingQueryTopic.Kind.SERVICE, service))
                                    .single(call, chosen.healthy().size(), () -> respond(call, authorized, result)));
                });
    }

    /** {@code failovers} is the number of datacenters that were passed over. */
    private record Result(String service, String datacenter, List<InstanceView> instances, int limit, int failovers) {}

    private CompletableFuture<FailoverCandidates> candidates(ConsulRequest call, RequiredPermission need) {
        ConsulCatalogCache selected = datacenters.select(call).catalogs();
        if (datacenters.namesRemote(call)) {
            return selected.read(call.caller(), ReadConsistencyParameters.LOCAL, need)
                    .thenApply(only -> new FailoverCandidates(List.of(only.readView()), Long.MAX_VALUE));
        }
        CompletableFuture<?> confirmed = ConsulReadOptions.of(call).consistent()
                ? selected.read(call.caller(), ReadConsistencyParameters.LINEARIZABLE, need)
                : CompletableFuture.completedFuture(null);
        return confirmed.thenCompose(any -> federation.candidates(call.caller(), selected.namespace(), need));
    }

    private static int positionOf(AuthorizedReadView chosen, FailoverCandidates candidates) {
        return candidates.views().stream()
                .map(AuthorizedReadView::origin)
                .toList()
                .indexOf(chosen.origin());
    }

    /** Returns the healthy instances. As in the other Consul reads, case is ignored only if no service has exactly this name. */
    private List<InstanceRows<InstanceView>> healthy(AuthorizedReadView from, ServiceKey key) {
        CatalogView view = from.view();
        return (view.findService(key).isPresent() ? List.of(key) : CaseInsensitiveServiceFinder.of(key, view))
                .stream()
                        .filter(from.permissions()::canDiscover)
                        .map(service -> rowCache.healthy(from.origin().remoteName(), view, service))
                        .toList();
    }

    private HttpResponse respond(ConsulRequest call, AuthorizedConsulCatalog authorized, Result result) {
        ConsulJsonBuilder format =
                jsonBuilder.in(result.datacenter(), !datacenters.peer(call).isEmpty());
        List<ConsulJsonRowCache.EncodedInstance> rows = new ArrayList<>();
        Random random = new Random(queries.random().nextLong());
        List<InstanceView> all = result.instances();
        List<InstanceView> sample =
                result.limit() < all.size() / 2 && call.parameter("near").isEmpty()
                        ? random.ints(0, all.size())
                                .distinct()
                                .limit(result.limit())
                                .mapToObj(all::get)
                                .toList()
                        : all;
        for (InstanceView instance : sample) {
            rows.add(rowCache.of(format, authorized.catalog(), instance, ConsulJsonRowCache.RowType.HEALTH));
        }
        Collections.shuffle(rows, random);
        rows.sort(Comparator.comparing(row -> !isNear(call, row.node())));

        ResponseHeaders headers = ConsulReadOptions.headers(
                        HttpStatus.OK,
                        call,
                        authorized.readView(),
                        1,
                        queries.hasLeader().getAsBoolean())
                .contentType(MediaType.JSON)
                .build();
        ObjectNode body = ConsulJsonBuilder.object().put("Service", result.service());
        ArrayNode nodes = body.putArray("Nodes");
        rows.stream()
                .limit(result.limit())
                .forEach(row -> nodes.addRawValue(
                        new RawValue(new String(row.rows().get(0).json(), UTF_8))));
        body.putObject("DNS").put("TTL", "");
        body.put("Datacenter", result.datacenter()).put("Failovers", result.failovers());
        return MemoryLimitedResponses.send(call.context(), headers, ConsulResponses.body(body));
    }

    /** Returns true if a node is the one that {@code near} names. Round-trip times are not measured, so all others are equally far. */
    private static boolean isNear(ConsulRequest call, ConsulInstanceData.Node node) {
        String near = call.parameter("near");
        return switch (near) {
            case "_agent" -> node.name().equals(call.node().name());
            case "_ip" -> node.address().equals(call.node().address());
            default -> node.name().equals(near);
        };
    }

    /** Returns the {@code limit} parameter. As in Consul, a value below 1 means no limit. */
    private static int limit(ConsulRequest call) {
        String text = call.parameter("limit");
        if (!text.matches("([+-]?[0-9]{1,18})?")) {
            throw ConsulApiException.invalid("Bad limit: " + MessageEscaper.quote(text) + " (expected: a number)");
        }
        long limit = text.isEmpty() ? 0 : Long.parseLong(text);
        return (int) (limit < 1 ? Integer.MAX_VALUE : Math.min(limit, Integer.MAX_VALUE));
    }
}
