package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.Service;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Lists the namespaces that have instances, with pagination. Thread-safe and non-blocking. */
public final class NamespaceList {
    /** Maximum number of namespaces per page. */
    public static final int MAX_PAGE_SIZE = 1_000;

    static final int DEFAULT_PAGE_SIZE = 100;

    /**
     * The service and instance counts of a namespace.
     *
     * @param impairedServices the number of services with an unhealthy instance
     * @param heldServices the number of services in self-preservation
     */
    public record Summary(
            String namespace, int services, int impairedServices, int heldServices, int total, int healthy) {}

    /** A page of namespaces, sorted by name. {@code nextPageToken} is empty on the last page. */
    public record Page(ReadView from, List<Summary> namespaces, String nextPageToken) {}

    private final String clusterId;
    private final Reads reads;

    public NamespaceList(String clusterId, ReadConsistency consistency, AdmissionControl admission) {
        this.clusterId = clusterId;
        this.reads = new Reads(consistency, admission);
    }

    /**
     * Returns a page of namespaces. Fails like the methods of {@link Discovery}.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<Page> page(Caller caller, long pageSize, String pageToken, ReadOptions read) {
        int size = (int) FieldRules.number("page_size", pageSize, 0, MAX_PAGE_SIZE);
        PageTokens tokens = PageTokens.ofNamespaces(clusterId);
        String after = pageToken.isEmpty() ? null : tokens.read(pageToken);
        return reads.view(caller, Need.of(Verb.DISCOVER, Scope.SOMETHING), read)
                .thenApply(from -> page(from, size == 0 ? DEFAULT_PAGE_SIZE : size, after, tokens));
    }

    private static Page page(ReadView from, int size, @Nullable String after, PageTokens tokens) {
        TreePMap<ServiceKey, Service> all = from.view().image().services();
        List<Summary> page = new ArrayList<>();
        String last = after;
        ServiceKey next = after == null ? (all.isEmpty() ? null : all.firstKey()) : all.higherKey(endOf(after));
        for (; next != null; next = all.higherKey(endOf(next.namespace()))) {
            List<Service> shown = from.services(next.namespace(), "", Integer.MAX_VALUE);
            if (shown.isEmpty()) {
                continue;
            }
            if (page.size() == size) {
                return new Page(from, page, last == null ? "" : tokens.after(last));
            }
            last = next.namespace();
            page.add(summary(from.view(), last, shown));
        }
        from.requireKnown(() -> !page.isEmpty());
        return new Page(from, page, "");
    }

    /** Returns a key that sorts after every service of a namespace, because DEL sorts after all characters allowed in names. */
    private static ServiceKey endOf(String namespace) {
        return new ServiceKey(namespace, "\u007F");
    }

    private static Summary summary(CatalogView view, String namespace, List<Service> services) {
        int impaired = 0;
        int held = 0;
        int total = 0;
        int healthy = 0;
        for (Service service : services) {
            int well = (int) view.views(service).stream()
                    .filter(instance -> instance.status().healthy())
                    .count();
            int all = service.instances().size();
            impaired += well < all ? 1 : 0;
            held += view.holds(service.key()) ? 1 : 0;
            total += all;
            healthy += well;
        }
        return new Summary(namespace, services.size(), impaired, held, total, healthy);
    }
}
