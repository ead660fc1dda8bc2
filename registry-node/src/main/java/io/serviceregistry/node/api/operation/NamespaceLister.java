package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.StatusCountCache;
import io.serviceregistry.node.api.view.UsageRanking;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.QuotaImage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Lists the namespaces with their instance counts or their usage, with pagination. Thread-safe and non-blocking. */
public final class NamespaceLister {

    /**
     * The service and instance counts of a namespace.
     *
     * @param impairedServices the number of services with an unhealthy instance
     * @param heldServices the number of services in self-preservation
     */
    public record Summary(
            String namespace, int services, int impairedServices, int heldServices, int total, int healthy) {}

    /** A page of namespaces, sorted by name. {@code nextPageToken} is empty on the last page. */
    public record Page(AuthorizedReadView from, List<Summary> namespaces, String nextPageToken) {}

    /** A page of the namespaces that have data or a quota, sorted by name. {@code nextPageToken} is empty on the last page. */
    public record UsagePage(
            AuthorizedReadView from,
            List<String> namespaces,
            List<UsageRanking.User> largestServices,
            String nextPageToken) {}

    private static final int MAX_LARGEST_SERVICES = 10;

    private final UsageRanking ranking = new UsageRanking();
    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final StatusCountCache statusCounts = new StatusCountCache();

    public NamespaceLister(String clusterId, ConsistentViewProvider consistency, AdmissionControl admission) {
        this.clusterId = clusterId;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
    }

    /**
     * Returns a page of namespaces. Fails like the methods of {@link DiscoveryOperations}.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<Page> page(
            ApiCaller caller, long pageSize, String pageToken, ReadConsistencyParameters read) {
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofNamespaces(clusterId);
        String after = pageToken.isEmpty() ? null : tokens.decode(pageToken);
        return reads.view(caller, RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE), read)
                .thenApply(from -> page(from, size, after, tokens));
    }

    /** Returns a page of the namespaces whose usage the caller may see, with the parameters of {@link #page}. */
    public CompletableFuture<UsagePage> usagePage(
            ApiCaller caller, long pageSize, String pageToken, ReadConsistencyParameters read) {
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofUsage(clusterId);
        String after = pageToken.isEmpty() ? Quota.CLUSTER : tokens.decode(pageToken);
        return reads.view(caller, RequiredPermission.ANY_GRANT, read).thenApply(from -> {
            QuotaImage quotas = from.view().image().quotas();
            List<String> found = Stream.of(
                            quotas.usage().navigableKeySet(), quotas.quotas().navigableKeySet())
                    .flatMap(names -> names.tailSet(after, false).stream()
                            .filter(namespace -> from.permissions().canSeeUsage(namespace))
                            .limit(size + 1L))
                    .distinct()
                    .sorted()
                    .toList();
            from.requireKnown(() -> !found.isEmpty());
            List<UsageRanking.User> largest = ranking.largestServices(from.view(), Quota.CLUSTER, from.permissions())
                    .limit(MAX_LARGEST_SERVICES)
                    .toList();
            return found.size() <= size
                    ? new UsagePage(from, found, largest, "")
                    : new UsagePage(from, found.subList(0, size), largest, tokens.after(found.get(size - 1)));
        });
    }

    private Page page(AuthorizedReadView from, int size, @Nullable String after, PageTokenCodec tokens) {
        TreePMap<ServiceKey, Service> all = from.view().image().services();
        List<Summary> page = new ArrayList<>();
        String last = after;
        ServiceKey next = after == null ? (all.isEmpty() ? null : all.firstKey()) : all.higherKey(endOf(after));
        for (; next != null; next = all.higherKey(endOf(next.namespace()))) {
            List<Service> visible = from.services(next.namespace(), "", Integer.MAX_VALUE);
            if (visible.isEmpty()) {
                continue;
            }
            if (page.size() == size) {
                return new Page(from, page, last == null ? "" : tokens.after(last));
            }
            last = next.namespace();
            page.add(summary(from, last, visible));
        }
        from.requireKnown(() -> !page.isEmpty());
        return new Page(from, page, "");
    }

    /** Returns a key that sorts after every service of a namespace, because DEL sorts after all characters allowed in names. */
    private static ServiceKey endOf(String namespace) {
        return new ServiceKey(namespace, "\u007F");
    }

    private Summary summary(AuthorizedReadView from, String namespace, List<Service> services) {
        int impaired = 0;
        int held = 0;
        int total = 0;
        int healthy = 0;
        for (Service service : services) {
            int healthyInService = StatusCountCache.healthy(statusCounts.of(from, service));
            int all = service.instances().size();
            impaired += healthyInService < all ? 1 : 0;
            held += from.view().isPreserved(service.key()) ? 1 : 0;
            total += all;
            healthy += healthyInService;
        }
        return new Summary(namespace, services.size(), impaired, held, total, healthy);
    }
}
