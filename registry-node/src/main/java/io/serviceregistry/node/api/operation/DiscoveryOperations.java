package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CaseInsensitiveServiceFinder;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.StatusCountCache;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API operations that look up services and instances. Thread-safe and non-blocking.
 *
 * <p>Every method either throws immediately, if the request or its page token is invalid or this node is not serving,
 * or returns a future that completes as described in {@link ConsistentViewProvider}.
 */
public final class DiscoveryOperations {

    /** Selects instances by their health. */
    public enum HealthFilter {
        /** The instances that get calls. */
        HEALTHY,
        /** The healthy instances, and all others whose lease has not expired. */
        ALIVE,
        /** All instances, regardless of status. */
        ALL;

        boolean includes(InstanceView instance) {
            return switch (this) {
                case HEALTHY -> instance.isOffered();
                case ALIVE -> !instance.instance().expired() || instance.isOffered();
                case ALL -> true;
            };
        }
    }

    /** The reason why a lookup returned no instances. */
    public enum EmptyReason {
        NO_SUCH_SERVICE,
        ALL_LAPSED,
        ALL_DRAINING,
        FILTERED_OUT
    }

    /**
     * The view and criteria of a service lookup. The protocol server computes the {@link SelectedInstances}, because it may have cached it for an
     * earlier response.
     *
     * @param service the service, with the default namespace applied
     */
    public record ServiceResult(
            AuthorizedReadView from, ServiceKey service, InstanceSelectionCriteria criteria, InstancePager paging) {}

    /**
     * The view and criteria of a query for the instances of a {@link NamespaceSelector}.
     *
     * @param service restricts the query to the services of one name, if present
     */
    public record InstancesResult(
            AuthorizedReadView from, String namespace, Optional<String> service, InstanceSelectionCriteria criteria) {
        /** Returns the selected services that the caller may see, sorted. */
        private Stream<Service> services() {
            if (service.isPresent() && !NamespaceSelector.isAll(namespace)) {
                return from.view().findService(new ServiceKey(namespace, service.get())).stream();
            }
            return from.services(namespace).stream()
                    .filter(each ->
                            service.isEmpty() || service.get().equals(each.key().service()));
        }

        /** Returns the instances that match the criteria and a further condition, sorted by key. */
        public Stream<InstanceView> instances(Predicate<InstanceSpec> condition) {
            CatalogView view = from.view();
            Predicate<InstanceSpec> selected = condition.and(criteria.selector()::matches);
            return services()
                    .map(view::views)
                    .map(all -> all.stream()
                            .filter(each -> selected.test(each.instance().spec()))
                            .toList())
                    .flatMap(matching -> TrafficGroup.withStandby(matching).stream())
                    .filter(criteria.filter()::includes);
        }
    }

    /** An instance, and the view in which it was found. */
    public record InstanceResult(AuthorizedReadView from, InstanceView instance) {}

    /** The instance counts of a service. {@code counts} omits statuses that no instance has. */
    public record ServiceSummary(
            ServiceKey service,
            Map<EffectiveStatus, Integer> counts,
            int total,
            int healthy,
            boolean held,
            long modifiedRevision) {}

    /** A page of services. {@code nextPageToken} is empty on the last page. */
    public record ServicesResult(AuthorizedReadView from, List<ServiceSummary> services, String nextPageToken) {}

    private final String clusterId;
    private final CatalogReadSource catalog;
    private final StatusCountCache statusCounts;

    public DiscoveryOperations(String clusterId, CatalogReadSource catalog) {
        this(clusterId, catalog, new StatusCountCache());
    }

    private DiscoveryOperations(String clusterId, CatalogReadSource catalog, StatusCountCache statusCounts) {
        this.clusterId = clusterId;
        this.catalog = catalog;
        this.statusCounts = statusCounts;
    }

    /** Returns the operations on the catalog of another cluster. They share the cache of this object. */
    public DiscoveryOperations forCluster(String otherClusterId, CatalogReadSource otherCatalog) {
        return new DiscoveryOperations(otherClusterId, otherCatalog, statusCounts);
    }

    /** Returns the catalog that these operations read. */
    public CatalogReadSource catalog() {
        return catalog;
    }

    /** Looks up the instances of a service. */
    public CompletableFuture<ServiceResult> discover(ApiCaller caller, DiscoveryQuery query) {
        ServiceKey key = InstanceValidator.service("", query.service());
        InstanceSelectionCriteria criteria = InstanceSelectionCriteria.from(query);
        InstancePager paging = InstancePager.forQuery(clusterId, key, criteria, query);
        return view(caller, AccessScope.of(key), query.read()).thenApply(from -> {
            from.recordRead(key);
            from.requireKnown(() -> from.view().instancesOf(key).stream().anyMatch(criteria::accepts));
            return new ServiceResult(from, key, criteria, paging);
        });
    }

    /** Looks up the instances of a {@link NamespaceSelector}, or of its services of one name. */
    public CompletableFuture<InstancesResult> instances(ApiCaller caller, InstancesQuery query) {
        String namespace = InstanceValidator.namespaceSelector("namespace", query.namespace());
        Optional<String> service =
                query.service().map(name -> FieldValidator.name("service", name, InstanceValidator.MAX_NAME_BYTES));
        Optional<ServiceKey> only = service.filter(name -> !NamespaceSelector.isAll(namespace))
                .map(name -> new ServiceKey(namespace, name));
        InstanceSelectionCriteria criteria =
                InstanceSelectionCriteria.of(query.filter(), SelectorParser.parse("selector", query.selector()));
        return view(caller, only.map(AccessScope::of).orElse(AccessScope.ofList(namespace)), query.read())
                .thenApply(from -> {
                    InstancesResult result = new InstancesResult(from, namespace, service, criteria);
                    if (service.isEmpty()) {
                        from.recordNamespaceRead(namespace);
                    } else {
                        only.map(Stream::of)
                                .orElseGet(() -> result.services().map(Service::key))
                                .forEach(from::recordRead);
                    }
                    return result;
                });
    }

    /** Returns an instance regardless of its status. Fails with {@code INSTANCE_NOT_FOUND} if it is not registered. */
    public CompletableFuture<InstanceResult> instance(
            ApiCaller caller, InstanceKey instance, ReadConsistencyParameters read) {
        InstanceKey key = InstanceValidator.key("key", instance);
        return view(caller, AccessScope.of(key.service()), read).thenApply(from -> {
            // Records no consumer, because registrants read their own instances this way.
            Optional<InstanceView> found = from.view().find(key);
            from.requireKnown(found::isPresent);
            InstanceView view = found.orElseThrow(() -> from.instanceNotFound(key));
            return new InstanceResult(
                    from, view.besideLive(view.preserved() && from.view().hasLive(key.service(), any -> true)));
        });
    }

    /** The instance that a registrant asked for, or null, and the view that was searched. The caller may not discover its content. */
    public record RegistrantLookup(
            CatalogView view, @Nullable InstanceView instance) {
        public Optional<InstanceView> found() {
            return Optional.ofNullable(instance);
        }
    }

    /**
     * Finds an instance for a caller that may register it, ignoring the case of the service name. Rate-limited as a renewal.
     *
     * @param aliases the {@link AliasPermissions} that the caller is about to register for the instance, and must be allowed to use
     */
    public CompletableFuture<RegistrantLookup> findForRegistrant(
            ApiCaller caller, InstanceKey instance, List<String> aliases, ReadConsistencyParameters read) {
        InstanceKey key = InstanceValidator.key("key", instance);
        RequiredPermission[] needs = Stream.concat(
                        Stream.of(RequiredPermission.of(AccessVerb.REGISTER, key.service())),
                        aliases.stream()
                                .map(alias ->
                                        AliasPermissions.need(key.service().namespace(), alias)))
                .distinct()
                .toArray(RequiredPermission[]::new);
        return catalog.viewToWrite(caller, read, needs)
                .thenApply(from -> new RegistrantLookup(
                        from.view(),
                        from.view()
                                .find(key)
                                .or(() -> CaseInsensitiveServiceFinder.of(key.service(), from.view()).stream()
                                        .filter(service -> from.permissions()
                                                .allows(RequiredPermission.of(AccessVerb.REGISTER, service)))
                                        .flatMap(service ->
                                                from.view().find(new InstanceKey(service, key.instanceId())).stream())
                                        .findFirst())
                                .orElse(null)));
    }

    /**
     * Returns a page of the services of a {@link NamespaceSelector}, sorted by namespace and name.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<ServicesResult> services(
            ApiCaller caller, String namespace, long pageSize, String pageToken, ReadConsistencyParameters read) {
        String checkedNamespace = InstanceValidator.namespaceSelector("namespace", namespace);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofServices(clusterId, checkedNamespace);
        ServiceKey after = pageToken.isEmpty() ? null : lastOfPage(checkedNamespace, tokens.decode(pageToken));
        return view(caller, AccessScope.ofList(checkedNamespace), read)
                .thenApply(from -> page(from, checkedNamespace, size, after, tokens));
    }

    /** Finds the lease id of an instance in order to renew it. Needs the register permission, not the discover permission. */
    CompletableFuture<Optional<Long>> findLease(ApiCaller caller, InstanceKey key, ReadConsistencyParameters read) {
        return catalog.viewToWrite(caller, read, RequiredPermission.of(AccessVerb.REGISTER, key.service()))
                .thenApply(from ->
                        from.view().find(key).map(found -> found.instance().leaseId()));
    }

    private CompletableFuture<AuthorizedReadView> view(
            ApiCaller caller, AccessScope scope, ReadConsistencyParameters read) {
        return catalog.view(caller, read, RequiredPermission.of(AccessVerb.DISCOVER, scope));
    }

    /** The token of a list of one namespace has only the name of the last service. */
    private static ServiceKey lastOfPage(String namespace, String name) {
        int slash = name.indexOf('/');
        return new ServiceKey(slash < 0 ? namespace : name.substring(0, slash), name.substring(slash + 1));
    }

    private ServicesResult page(
            AuthorizedReadView from, String namespace, int size, @Nullable ServiceKey after, PageTokenCodec tokens) {
        List<Service> found = from.view().servicesAfter(namespace, after, size + 1, from.permissions()::canDiscover);
        from.requireKnown(() -> !found.isEmpty());
        boolean more = found.size() > size;
        List<Service> onPage = more ? found.subList(0, size) : found;
        String token = "";
        if (more) {
            ServiceKey last = onPage.get(size - 1).key();
            token = tokens.after(NamespaceSelector.isAll(namespace) ? last.toString() : last.service());
        }
        return new ServicesResult(
                from, onPage.stream().map(service -> summary(from, service)).toList(), token);
    }

    private ServiceSummary summary(AuthorizedReadView from, Service service) {
        StatusCountCache.Counts counts = statusCounts.of(from, service);
        return new ServiceSummary(
                service.key(),
                counts.byStatus(),
                service.instances().size(),
                counts.healthy(),
                from.view().isPreserved(service.key()),
                service.modifiedRevision());
    }
}
