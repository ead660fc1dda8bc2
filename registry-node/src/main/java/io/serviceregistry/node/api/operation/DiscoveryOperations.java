package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.InvalidPageTokenException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CaseInsensitiveServiceFinder;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.api.view.NoSuchInstanceException;
import io.serviceregistry.node.api.view.StatusCountCache;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * API operations that look up services and instances. Thread-safe and non-blocking.
 *
 * <p>Every method either throws {@link FieldValidationException}, {@link InvalidPageTokenException} or {@link NotServingException}
 * immediately, or returns a future that completes as described in {@link ConsistentViewProvider}.
 */
public final class DiscoveryOperations {

    /** Selects instances by their health. */
    public enum HealthFilter {
        /** Healthy instances, plus expired ones if their service is in self-preservation. */
        HEALTHY,
        /** Instances whose lease has not expired, plus expired ones if their service is in self-preservation. */
        ALIVE,
        /** All instances, regardless of status. */
        ALL;

        boolean includes(InstanceView instance) {
            return switch (this) {
                case HEALTHY -> instance.isOffered();
                case ALIVE -> instance.preserved() || !instance.instance().expired();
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
     * The view and criteria of a query for the instances of a namespace.
     *
     * @param service restricts the query to one service, if present
     */
    public record InstancesResult(
            AuthorizedReadView from,
            String namespace,
            Optional<ServiceKey> service,
            InstanceSelectionCriteria criteria) {
        /** Returns the matching instances, sorted by service name and instance id. */
        public Stream<InstanceView> instances() {
            CatalogView view = from.view();
            Stream<InstanceView> all = service.map(only -> view.instancesOf(only).stream())
                    .orElseGet(() -> from.services(namespace, "", Integer.MAX_VALUE).stream()
                            .flatMap(each -> view.views(each).stream()));
            return all.filter(criteria::accepts);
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

    /** Looks up the instances of a namespace, or of one of its services. */
    public CompletableFuture<InstancesResult> instances(ApiCaller caller, InstancesQuery query) {
        String namespace = InstanceValidator.namespace("namespace", query.namespace());
        Optional<ServiceKey> service =
                query.service().map(name -> InstanceValidator.service("", new ServiceKey(namespace, name)));
        InstanceSelectionCriteria criteria =
                InstanceSelectionCriteria.of(query.filter(), SelectorParser.parse("selector", query.selector()));
        return view(caller, service.map(AccessScope::of).orElse(AccessScope.anyServiceIn(namespace)), query.read())
                .thenApply(from -> {
                    service.ifPresentOrElse(from::recordRead, () -> from.recordNamespaceRead(namespace));
                    return new InstancesResult(from, namespace, service, criteria);
                });
    }

    /** Returns an instance regardless of its status. Fails with {@link NoSuchInstanceException} if it is not registered. */
    public CompletableFuture<InstanceResult> instance(
            ApiCaller caller, InstanceKey instance, ReadConsistencyParameters read) {
        InstanceKey key = InstanceValidator.key("key", instance);
        return view(caller, AccessScope.of(key.service()), read).thenApply(from -> {
            // Records no consumer, because registrants read their own instances this way.
            Optional<InstanceView> found = from.view().find(key);
            from.requireKnown(found::isPresent);
            return new InstanceResult(from, found.orElseThrow(() -> new NoSuchInstanceException(key, from)));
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
     * Returns a page of the services of a namespace, sorted by name.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<ServicesResult> services(
            ApiCaller caller, String namespace, long pageSize, String pageToken, ReadConsistencyParameters read) {
        String checkedNamespace = InstanceValidator.namespace("namespace", namespace);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofServices(clusterId, checkedNamespace);
        String after = pageToken.isEmpty() ? "" : tokens.decode(pageToken);
        return view(caller, AccessScope.anyServiceIn(checkedNamespace), read)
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

    private ServicesResult page(
            AuthorizedReadView from, String namespace, int size, String after, PageTokenCodec tokens) {
        List<Service> found = from.services(namespace, after, size + 1);
        from.requireKnown(() -> !found.isEmpty());
        boolean more = found.size() > size;
        List<Service> onPage = more ? found.subList(0, size) : found;
        String token = more ? tokens.after(onPage.get(size - 1).key().service()) : "";
        return new ServicesResult(
                from, onPage.stream().map(service -> summary(from, service)).toList(), token);
    }

    private ServiceSummary summary(AuthorizedReadView from, Service service) {
        Map<EffectiveStatus, Integer> counts = statusCounts.of(from, service);
        return new ServiceSummary(
                service.key(),
                counts,
                service.instances().size(),
                StatusCountCache.healthy(counts),
                from.view().isPreserved(service.key()),
                service.modifiedRevision());
    }
}
