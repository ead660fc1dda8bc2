package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.api.view.StatusCountCache;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.state.NamespaceContents;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.proto.v1.ListNamespacesRequest;
import io.serviceregistry.proto.v1.ListNamespacesResponse;
import io.serviceregistry.proto.v1.NamespaceSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Lists the namespaces with their counts, with pagination. Thread-safe and non-blocking. */
public final class NamespaceLister {

    private final StatusCountCache statusCounts = new StatusCountCache();
    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final ResponseHeaderMapper headers;

    public NamespaceLister(String clusterId, AuthorizedCatalogReader reads, ResponseHeaderMapper headers) {
        this.clusterId = clusterId;
        this.reads = reads;
        this.headers = headers;
    }

    /** Returns a page of namespaces, sorted by name. Fails like the methods of {@link DiscoveryOperations}. */
    public CompletableFuture<Supplier<ListNamespacesResponse>> listNamespaces(
            ApiCaller caller, ListNamespacesRequest request) {
        var read = RequestFields.read(request.getRead());
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens = PageTokenCodec.ofNamespaces(clusterId);
        String after = request.getPageToken().isEmpty() ? null : tokens.decode(request.getPageToken());
        return reads.view(caller, RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE), read)
                .thenApply(from -> {
                    ResultPage<NamespaceSummary> page = page(from, size, after, tokens);
                    return () -> ListNamespacesResponse.newBuilder()
                            .setHeader(headers.of(from))
                            .addAllNamespaces(page.items())
                            .setNextPageToken(page.nextPageToken())
                            .build();
                });
    }

    private ResultPage<NamespaceSummary> page(
            AuthorizedReadView from, int size, @Nullable String after, PageTokenCodec tokens) {
        List<NamespaceSummary> page = new ArrayList<>();
        String last = after;
        Map<String, Long> sessions = from.view()
                .locks()
                .openSessionsAfter(0)
                .collect(Collectors.groupingBy(session -> session.spec().name().namespace(), Collectors.counting()));
        for (String next : namesAfter(from.view(), after == null ? Quota.CLUSTER : after)) {
            List<Service> visible = from.services(next, "", Integer.MAX_VALUE);
            boolean seesUsage = from.permissions().canSeeUsage(next);
            if (visible.isEmpty() && !seesUsage) {
                continue;
            }
            if (page.size() == size) {
                return new ResultPage<>(from, page, last == null ? "" : tokens.after(last));
            }
            last = next;
            NamespaceSummary.Builder summary = summary(from, next, visible);
            if (seesUsage) {
                NamespaceContents contents = new NamespaceContents(from.view().image(), next);
                summary.setKeys(contents.countKeys())
                        .setSessions(sessions.getOrDefault(next, 0L).intValue())
                        .setOverrides(contents.countOverrides())
                        .setClosed(contents.isClosed());
            }
            page.add(summary.build());
        }
        from.requireKnown(() -> !page.isEmpty());
        return new ResultPage<>(from, page, "");
    }

    /** Returns the sorted namespaces that store anything or have a quota. An override on all namespaces belongs to none. */
    private static List<String> namesAfter(CatalogView view, String after) {
        return Stream.of(view.quotas().usage(), view.quotas().quotas())
                .flatMap(names -> names.tailMap(after, false).keySet().stream())
                .filter(name -> !NamespaceSelector.isAll(name))
                .distinct()
                .sorted()
                .toList();
    }

    private NamespaceSummary.Builder summary(AuthorizedReadView from, String namespace, List<Service> services) {
        int impaired = 0;
        int held = 0;
        int total = 0;
        int healthy = 0;
        for (Service service : services) {
            int healthyInService = statusCounts.of(from, service).healthy();
            int all = service.instances().size();
            impaired += healthyInService < all ? 1 : 0;
            held += from.view().isPreserved(service.key()) ? 1 : 0;
            total += all;
            healthy += healthyInService;
        }
        return NamespaceSummary.newBuilder()
                .setNamespace(namespace)
                .setServices(services.size())
                .setImpairedServices(impaired)
                .setHeldServices(held)
                .setTotal(total)
                .setHealthy(healthy);
    }
}
