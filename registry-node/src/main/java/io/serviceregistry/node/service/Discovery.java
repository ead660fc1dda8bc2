package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.Service;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * API operations that look up services and instances. Thread-safe and non-blocking.
 *
 * <p>Every method either throws {@link InvalidFieldException}, {@link InvalidPageTokenException} or {@link NotServingException}
 * immediately, or returns a future that completes as described in {@link ReadConsistency}.
 */
public final class Discovery {
    /** Maximum number of services per page. */
    public static final int MAX_PAGE_SIZE = 1_000;

    static final int DEFAULT_PAGE_SIZE = 100;

    /** Selects instances by their health. */
    public enum Filter {
        /** Healthy instances, plus expired ones if their service is in self-preservation. */
        HEALTHY,
        /** Instances whose lease has not expired, plus expired ones if their service is in self-preservation. */
        ALIVE,
        /** All instances, regardless of status. */
        ALL;

        boolean keeps(InstanceView instance) {
            return switch (this) {
                case HEALTHY -> instance.answersAsHealthy();
                case ALIVE -> instance.held() || !instance.instance().lapsed();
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
     * The view and criteria of a service lookup. The protocol server computes the {@link Selection}, because it may have cached it for an
     * earlier response.
     *
     * @param service the service, with the default namespace applied
     */
    public record ServiceAnswer(ReadView from, ServiceKey service, Choice choice, Paging paging) {}

    /**
     * The view and criteria of a query for the instances of a namespace.
     *
     * @param service restricts the query to one service, if present
     */
    public record InstancesAnswer(ReadView from, String namespace, Optional<ServiceKey> service, Choice choice) {
        /** Returns the matching instances, sorted by service name and instance id. */
        public Stream<InstanceView> instances() {
            CatalogView view = from.view();
            Stream<InstanceView> all = service.map(only -> view.instancesOf(only).stream())
                    .orElseGet(() -> from.services(namespace, "", Integer.MAX_VALUE).stream()
                            .flatMap(each -> view.views(each).stream()));
            return all.filter(choice::keeps);
        }
    }

    /** An instance, and the view in which it was found. */
    public record InstanceAnswer(ReadView from, InstanceView instance) {}

    /** The instance counts of a service. {@code counts} omits statuses that no instance has. */
    public record ServiceSummary(
            ServiceKey service,
            Map<EffectiveStatus, Integer> counts,
            int total,
            int healthy,
            boolean held,
            long modifiedRevision) {}

    /** A page of services. {@code nextPageToken} is empty on the last page. */
    public record ServicesAnswer(ReadView from, List<ServiceSummary> services, String nextPageToken) {}

    private final String clusterId;
    private final Reads reads;

    public Discovery(String clusterId, ReadConsistency consistency, AdmissionControl admission) {
        this.clusterId = clusterId;
        this.reads = new Reads(consistency, admission);
    }

    /** Looks up the instances of a service. */
    public CompletableFuture<ServiceAnswer> discover(Caller caller, ServiceQuery query) {
        ServiceKey key = InstanceRules.service("", query.service());
        Choice choice = Choice.read(query);
        Paging paging = Paging.read(clusterId, key, choice, query);
        return view(caller, Scope.of(key), query.read()).thenApply(from -> {
            from.requireKnown(() -> from.view().instancesOf(key).stream().anyMatch(choice::keeps));
            return new ServiceAnswer(from, key, choice, paging);
        });
    }

    /** Looks up the instances of a namespace, or of one of its services. */
    public CompletableFuture<InstancesAnswer> instances(Caller caller, InstancesQuery query) {
        String namespace = InstanceRules.namespace("namespace", query.namespace());
        Optional<ServiceKey> service =
                query.service().map(name -> InstanceRules.service("", new ServiceKey(namespace, name)));
        Choice choice = Choice.of(query.filter(), SelectorText.read("selector", query.selector()));
        return view(caller, service.map(Scope::of).orElse(Scope.somethingIn(namespace)), query.read())
                .thenApply(from -> new InstancesAnswer(from, namespace, service, choice));
    }

    /** Returns an instance regardless of its status. Fails with {@link InstanceNotFoundException} if it is not registered. */
    public CompletableFuture<InstanceAnswer> instance(Caller caller, InstanceKey instance, ReadOptions read) {
        InstanceKey key = InstanceRules.key("key", instance);
        return view(caller, Scope.of(key.service()), read).thenApply(from -> {
            Optional<InstanceView> found = from.view().find(key);
            from.requireKnown(found::isPresent);
            return new InstanceAnswer(from, found.orElseThrow(() -> new InstanceNotFoundException(key, from)));
        });
    }

    /**
     * Finds an instance for a caller that may register it, ignoring the case of the service name. Rate-limited as a renewal.
     *
     * @param aliases the {@link Aliases} that the caller is about to register for the instance, and must be allowed to use
     */
    public CompletableFuture<Optional<InstanceView>> findForOwner(
            Caller caller, InstanceKey instance, List<String> aliases, ReadOptions read) {
        InstanceKey key = InstanceRules.key("key", instance);
        Need[] needs = Stream.concat(
                        Stream.of(Need.of(Verb.REGISTER, key.service())),
                        aliases.stream().map(alias -> Aliases.need(key.service().namespace(), alias)))
                .distinct()
                .toArray(Need[]::new);
        Pass pass = reads.admission().admit(caller, Action.RENEW, needs);
        return reads.view(pass, read)
                .thenApply(from -> from.view()
                        .find(key)
                        .or(() -> Spellings.of(key.service(), from.view()).stream()
                                .filter(service -> from.rights().allow(Need.of(Verb.REGISTER, service)))
                                .flatMap(service ->
                                        from.view().find(new InstanceKey(service, key.instanceId())).stream())
                                .findFirst()));
    }

    /**
     * Returns a page of the services of a namespace, sorted by name.
     *
     * @param pageSize 0 for the default
     * @param pageToken the token from the previous response; empty for the first page
     */
    public CompletableFuture<ServicesAnswer> services(
            Caller caller, String namespace, long pageSize, String pageToken, ReadOptions read) {
        String checkedNamespace = InstanceRules.namespace("namespace", namespace);
        int size = (int) FieldRules.number("page_size", pageSize, 0, MAX_PAGE_SIZE);
        PageTokens tokens = PageTokens.ofServices(clusterId, checkedNamespace);
        String after = pageToken.isEmpty() ? "" : tokens.read(pageToken);
        return view(caller, Scope.somethingIn(checkedNamespace), read)
                .thenApply(from -> page(from, checkedNamespace, size == 0 ? DEFAULT_PAGE_SIZE : size, after, tokens));
    }

    /** Finds the lease id of an instance in order to renew it. Needs the register permission, not the discover permission. */
    CompletableFuture<Optional<Long>> findLease(Caller caller, InstanceKey key, ReadOptions read) {
        Pass pass = reads.admission().admit(caller, Action.RENEW, Need.of(Verb.REGISTER, key.service()));
        return reads.view(pass, read)
                .thenApply(from ->
                        from.view().find(key).map(found -> found.instance().leaseId()));
    }

    private CompletableFuture<ReadView> view(Caller caller, Scope scope, ReadOptions read) {
        return reads.view(caller, Need.of(Verb.DISCOVER, scope), read);
    }

    private static ServicesAnswer page(ReadView from, String namespace, int size, String after, PageTokens tokens) {
        List<Service> found = from.services(namespace, after, size + 1);
        from.requireKnown(() -> !found.isEmpty());
        boolean more = found.size() > size;
        List<Service> onPage = more ? found.subList(0, size) : found;
        String token = more ? tokens.after(onPage.get(size - 1).key().service()) : "";
        return new ServicesAnswer(
                from,
                onPage.stream().map(service -> summary(from.view(), service)).toList(),
                token);
    }

    private static ServiceSummary summary(CatalogView view, Service service) {
        Map<EffectiveStatus, Integer> counts = new EnumMap<>(EffectiveStatus.class);
        int healthy = 0;
        for (InstanceView instance : view.views(service)) {
            EffectiveStatus status = instance.status();
            counts.merge(status, 1, Integer::sum);
            healthy += status.healthy() ? 1 : 0;
        }
        return new ServiceSummary(
                service.key(),
                counts,
                service.instances().size(),
                healthy,
                view.holds(service.key()),
                service.modifiedRevision());
    }
}
