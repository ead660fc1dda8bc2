package io.serviceregistry.node.api.view;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.NamespaceSelector;
import io.serviceregistry.node.error.ApiException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The catalog view that serves a read, with its age and the caller's permissions.
 *
 * @param ageMillis an upper bound on the view's age for LOCAL reads, if known
 * @param permissions the caller's permissions in this view
 * @param origin the cluster whose catalog the view shows
 * @param ticket the request whose caller the {@code record} methods list as a consumer, or null if there is none
 */
public record AuthorizedReadView(
        CatalogView view,
        OptionalLong ageMillis,
        Permissions permissions,
        CatalogOrigin origin,
        @Nullable AdmittedRequest ticket)
        implements ConsumerTracker.ReadContext {
    /** Creates a view that records no consumer. */
    public AuthorizedReadView(CatalogView view, OptionalLong ageMillis, Permissions permissions, CatalogOrigin origin) {
        this(view, ageMillis, permissions, origin, null);
    }

    /** Creates a view of the local cluster. */
    public AuthorizedReadView(CatalogView view, OptionalLong ageMillis, Permissions permissions) {
        this(view, ageMillis, permissions, CatalogOrigin.LOCAL);
    }
    /** Returns a read view without an age, or throws if the view does not authorize the request. */
    public static AuthorizedReadView of(CatalogView view, AdmittedRequest ticket) {
        return new AuthorizedReadView(view, OptionalLong.empty(), ticket.require(view));
    }

    /** Returns the error for an instance that this view lacks. Like the header of a successful response, it identifies the state that was read. */
    public ApiException instanceNotFound(InstanceKey key) {
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put("revision", Long.toString(state().revision()));
        metadata.put("log_index", Long.toString(state().logIndex()));
        ageMillis().ifPresent(age -> metadata.put("age_millis", Long.toString(age)));
        return new ApiException(ErrorCode.INSTANCE_NOT_FOUND, "no instance " + key, metadata);
    }

    /** Throws if the request has ended. Work that may read the whole catalog calls this, so that it does not delay waiting callers. */
    public void requireWaitingCaller() {
        if (ticket != null && ticket.caller().ended().getAsBoolean()) {
            throw new ApiException(
                    ErrorCode.OVERLOADED, "the request ended before this node had finished reading the catalog");
        }
    }

    /** Lists the caller as a consumer of a service, which need not exist, if it may discover that service. */
    public void recordRead(ServiceKey service) {
        if (ticket != null && isRecorded(ticket) && !service.service().isEmpty() && permissions.canDiscover(service)) {
            ticket.consumers().recordRead(service, ticket.asConsumerOf(origin.remoteName()), this);
        }
    }

    /** Lists the caller as a possible consumer of every service that it may discover in the namespaces of a selector. */
    public void recordNamespaceRead(String namespace) {
        if (ticket != null && isRecorded(ticket)) {
            for (ServiceKey all : wholeNamespaces(namespace)) {
                ticket.consumers().recordRead(all, ticket.asConsumerOf(origin.remoteName()), this);
            }
        }
    }

    /**
     * Lists the caller as a watcher until the returned task runs. The task is idempotent, and does not retain this view.
     *
     * @param services names that the caller may discover, or empty for the whole namespace
     */
    public Runnable recordWatch(String namespace, Collection<String> services) {
        if (ticket == null || !isRecorded(ticket)) {
            return () -> {};
        }
        List<ServiceKey> keys = services.isEmpty()
                ? wholeNamespaces(namespace)
                : visibleNamespaces(namespace)
                        .flatMap(each -> services.stream().map(name -> new ServiceKey(each, name)))
                        .filter(key -> !NamespaceSelector.isAll(namespace)
                                || (view.sizeOf(key) > 0 && permissions.canDiscover(key)))
                        .toList();
        return ticket.consumers().recordWatch(keys, ticket.asConsumerOf(origin.remoteName()), this);
    }

    @Override
    public boolean isRegistered(ServiceKey service, boolean ignoreCase) {
        if (service.service().equals(ConsumerTracker.ALL_SERVICES)) {
            return view.serviceKeys(service.namespace()).findAny().isPresent();
        }
        return view.sizeOf(service) > 0
                || (ignoreCase
                        && !CaseInsensitiveServiceFinder.of(service, view).isEmpty());
    }

    /** Returns up to {@code limit} services of a namespace that the caller may see, starting after the given name. */
    public List<Service> services(String namespace, String after, int limit) {
        return view.services(namespace, after, limit, permissions::canDiscover);
    }

    /** Returns all services of a {@link NamespaceSelector} that the caller may see, sorted. */
    public List<Service> services(String selector) {
        return view.servicesAfter(selector, null, Integer.MAX_VALUE, permissions::canDiscover);
    }

    /** Returns true if the view comes from the disk of a restarted node, and no majority has confirmed it. */
    public boolean isAgeUnknown() {
        return ageMillis.orElse(0) == ViewFreshness.UNKNOWN_AGE_MILLIS;
    }

    /**
     * Rejects an empty response from a local view of unknown age: the node cannot know that nothing was registered since, and another
     * node may. A mirror of unknown age is served like any other stale mirror.
     *
     * @param found whether the response has content; evaluated only if the age is unknown
     * @throws NotServingException if the age is unknown and the response is empty
     */
    public void requireKnown(BooleanSupplier found) {
        if (origin.isLocal() && isAgeUnknown() && !found.getAsBoolean()) {
            throw new NotServingException(
                    NotServingException.Reason.NOT_READY,
                    "the node has not caught up with a majority since it started, and its disk has no result for this request");
        }
    }

    /** Returns the revision, log index and registry time of this view. */
    public StateVersion state() {
        return StateVersion.of(view);
    }

    /** Returns the lease of an instance in this view. */
    public Optional<Lease> leaseOf(Instance instance) {
        return view.findLease(instance.leaseId());
    }

    /** Returns the registry time left until a lease can expire, or empty if it has no TTL. */
    public OptionalLong remainingMillis(Lease lease) {
        long lapsesAtMillis = lease.expiresAtMillis(view.image().scalars().graceUntilMillis());
        return lapsesAtMillis == Lease.NO_DEADLINE
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, lapsesAtMillis - view.image().timeMillis()));
    }

    private List<ServiceKey> wholeNamespaces(String selector) {
        return visibleNamespaces(selector)
                .map(namespace -> new ServiceKey(namespace, ConsumerTracker.ALL_SERVICES))
                .toList();
    }

    private Stream<String> visibleNamespaces(String selector) {
        return NamespaceSelector.isAll(selector)
                ? view.namespaces()
                        .filter(namespace -> NamespaceSelector.covers(selector, namespace)
                                && !permissions.visiblePatterns(namespace).isEmpty())
                : Stream.of(selector);
    }

    private static boolean isRecorded(AdmittedRequest request) {
        return request.caller().protocol() != ConsumerProtocol.NONE;
    }
}
