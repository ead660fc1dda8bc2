package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.NotServingException.Reason;
import io.serviceregistry.node.api.error.RevisionInFutureException;
import io.serviceregistry.node.api.operation.WatchParameters.ResumePoint;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.SelectorParser;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CallerWatchAuthorizer;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.node.watch.WatchSink;
import io.serviceregistry.node.watch.WatchSlotOwner;
import io.serviceregistry.node.watch.WatchStartPoint;
import io.serviceregistry.node.watch.WatchStartPoint.Resume;
import io.serviceregistry.node.watch.WatchSubscription;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** API operations that watch the catalog for changes. Thread-safe and non-blocking. */
public final class WatchOperations {
    static final int MAX_SERVICES = 100;

    /**
     * Length of the reconnect window per open watch. If a node fails, the node that takes over its watches spends only part of this time on
     * them, and can still do its other work.
     */
    private static final int SPREAD_MILLIS_PER_WATCH = 1;

    /** Minimum reconnect window, which is short because a few watches cause little load. */
    static final int MIN_SPREAD_MILLIS = 100;

    /** Maximum reconnect window, which limits how long watchers stay stale regardless of their number. */
    static final int MAX_SPREAD_MILLIS = 10_000;

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final WatchHub hub;

    /** Creates the watch operations. All watches are cancelled when {@code admission} stops, because they never complete by themselves. */
    public WatchOperations(
            String clusterId, ConsistentViewProvider consistency, AdmissionControl admission, WatchHub hub) {
        this.clusterId = clusterId;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.hub = hub;
        admission.whenStopping(() -> hub.closeAll(AdmissionControl.stopping()));
    }

    /**
     * Starts a watch.
     *
     * @param caller the caller, whose timeout applies only to starting the watch
     * @return a future that completes when the watch has started, or fails like a read, with {@link RevisionInFutureException} or with
     *     {@code TOO_MANY_WATCHES}
     * @throws FieldValidationException if the query is invalid
     * @throws NotServingException if the caller must use another node
     */
    public CompletableFuture<WatchSubscription> watch(ApiCaller caller, WatchParameters query, WatchSink outlet) {
        WatchFilter filter = validate(query);
        AdmittedRequest ticket = reads.admission()
                .admitRead(caller, ApiRequestKind.WATCH, query.read(), CallerWatchAuthorizer.needs(filter));
        return reads.view(ticket, query.read())
                .thenCompose(from -> {
                    from.requireKnown(() -> canContinue(from, query) && hasInstances(from, filter));
                    return isBehind(from, query)
                            ? reads.view(
                                    ticket, ReadConsistencyParameters.LINEARIZABLE) // includes every committed revision
                            : CompletableFuture.completedFuture(from);
                })
                .thenApply(from -> {
                    Optional<Resume> resume =
                            query.resume().map(point -> new Resume(point.revision(), isSameCluster(point, from)));
                    resume.filter(point -> point.sameCluster()
                                    && point.revision() > from.view().image().revision())
                            .ifPresent(point -> {
                                throw new RevisionInFutureException(
                                        point.revision(), from.view().image().revision());
                            });
                    CallerWatchAuthorizer authorizer = new CallerWatchAuthorizer(ticket, from, filter);
                    return hub.watch(
                            new WatchStartPoint(from.view(), resume, authorizer),
                            authorizer.visibleFilter(),
                            outlet,
                            from.recordWatch(filter.namespace(), filter.services()));
                });
    }

    /**
     * Admits a stream whose caller names its services later, and counts it as one watch. The caller must be allowed to discover some service.
     *
     * @param owner notified if the stream loses its slot to another caller
     * @return a future that fails like a read, or with {@code TOO_MANY_WATCHES}
     * @throws NotServingException if the caller must use another node
     */
    public CompletableFuture<AuthorizedStream> openStream(ApiCaller caller, WatchSlotOwner owner) {
        ReadConsistencyParameters read = new ReadConsistencyParameters(ReadConsistencyParameters.Level.LOCAL, 0, 0);
        AdmittedRequest ticket = reads.admission()
                .admit(
                        caller,
                        ApiRequestKind.WATCH,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE));
        return reads.view(ticket, read)
                .thenApply(from -> new AuthorizedStream(ticket, reads, hub.acquireSlot(ticket.nameOrAddress(), owner)));
    }

    /** Returns true unless the caller has seen a later state, or one of another cluster. */
    private boolean canContinue(AuthorizedReadView from, WatchParameters query) {
        return !isBehind(from, query)
                && query.resume().map(point -> isSameCluster(point, from)).orElse(true);
    }

    /** Returns true if an instance matches in each service that is watched by name, or else in the namespace. */
    private static boolean hasInstances(AuthorizedReadView from, WatchFilter filter) {
        CatalogView view = from.view();
        if (!filter.namesServices()) {
            return from.services(filter.namespace()).stream()
                    .filter(service -> filter.covers(service.key()))
                    .anyMatch(service -> view.views(service).stream().anyMatch(filter::matches));
        }
        return filter.services().stream()
                .allMatch(name -> view.instancesOf(new ServiceKey(filter.namespace(), name)).stream()
                        .anyMatch(filter::matches));
    }

    /** Returns true if this node may not have applied the revision or the founding id that the caller has seen. */
    private boolean isBehind(AuthorizedReadView from, WatchParameters query) {
        StateImage image = from.view().image();
        return query.resume()
                .filter(point -> point.clusterId().equals(clusterId))
                .filter(point ->
                        isSameCluster(point, from) ? point.revision() > image.revision() : image.bootstrapId() == 0)
                .isPresent();
    }

    private boolean isSameCluster(ResumePoint point, AuthorizedReadView from) {
        return point.clusterId().equals(clusterId)
                && (point.foundingId() == 0 || point.foundingId() == from.view().bootstrapId());
    }

    /** Returns the filter of a watch, or throws {@link FieldValidationException} if the query is invalid. */
    public static WatchFilter validate(WatchParameters query) {
        WatchFilter filter = filter(query);
        query.read().check("read");
        query.resume().ifPresent(WatchOperations::check);
        return filter;
    }

    private static WatchFilter filter(WatchParameters query) {
        String namespace = InstanceValidator.namespaceSelector("namespace", query.namespace());
        FieldValidator.count("services", query.services().size(), MAX_SERVICES);
        SortedSet<String> services = new TreeSet<>();
        for (int i = 0; i < query.services().size(); i++) {
            services.add(FieldValidator.name(
                    "services[" + i + ']', query.services().get(i), InstanceValidator.MAX_NAME_BYTES));
        }
        InstanceSelector selector = selector(query);
        return new WatchFilter(
                namespace,
                services,
                instance -> selector.matches(instance.instance().spec()),
                query.filter()::includes);
    }

    private static InstanceSelector selector(WatchParameters query) {
        return SelectorParser.parse("selector", query.selector());
    }

    private static void check(ResumePoint point) {
        FieldValidator.name("resume.cluster_id", point.clusterId(), InstanceValidator.MAX_NAME_BYTES);
        FieldValidator.number("resume.revision", point.revision(), 0, Long.MAX_VALUE);
    }

    /** Returns the selected instances of each service that a watch names. The query must already have been validated. */
    public static SortedMap<String, SelectedInstances> explain(CatalogView view, WatchParameters query) {
        WatchFilter filter = filter(query);
        if (!filter.namesServices()) {
            return Collections.emptySortedMap();
        }
        InstanceSelectionCriteria criteria = InstanceSelectionCriteria.of(query.filter(), selector(query));
        SortedMap<String, SelectedInstances> explained = new TreeMap<>();
        filter.services()
                .forEach(service -> explained.put(
                        service, SelectedInstances.of(view, new ServiceKey(filter.namespace(), service), criteria)));
        return explained;
    }

    /** See {@link WatchHub#takeBookmarks}. */
    public List<WatchMessage.Bookmark.Shared> takeBookmarks(String caller, long groupId) {
        return hub.takeBookmarks(caller, groupId);
    }

    /** Returns this node's current view and an upper bound on its age. */
    public AuthorizedReadView now() {
        return reads.consistency().now();
    }

    /** Returns the time window over which this node's watchers should spread their reconnects if the node fails. */
    public int reconnectSpreadMillis() {
        return reconnectSpreadMillis(hub.open());
    }

    static int reconnectSpreadMillis(int watches) {
        return (int) Math.min(MAX_SPREAD_MILLIS, Math.max(MIN_SPREAD_MILLIS, (long) watches * SPREAD_MILLIS_PER_WATCH));
    }

    /** Cancels all watches if this node's state has diverged, and allows new watches once it is consistent again. */
    public static void onConsistencyCheck(WatchHub hub, Optional<DigestMismatch> found) {
        found.ifPresentOrElse(
                divergence -> hub.closeAll(new NotServingException(Reason.STATE_DIVERGED, divergence.describe())),
                hub::reopen);
    }
}
