package io.serviceregistry.node.service;

import io.serviceregistry.node.agreement.Divergence;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.Selector;
import io.serviceregistry.node.service.NotServingException.Reason;
import io.serviceregistry.node.service.WatchQuery.ResumePoint;
import io.serviceregistry.node.watch.Subscription;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchOutlet;
import io.serviceregistry.node.watch.WatchStart;
import io.serviceregistry.node.watch.WatchStart.Resume;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** API operations that watch the catalog for changes. Thread-safe and non-blocking. */
public final class Watches {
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
    private final Reads reads;
    private final WatchHub hub;

    /** Creates the watch operations. All watches are cancelled when {@code admission} stops, because they never complete by themselves. */
    public Watches(String clusterId, ReadConsistency consistency, AdmissionControl admission, WatchHub hub) {
        this.clusterId = clusterId;
        this.reads = new Reads(consistency, admission);
        this.hub = hub;
        admission.whenStopping(() -> hub.endAll(AdmissionControl.stopping()));
    }

    /**
     * Starts a watch.
     *
     * @param caller the caller, whose timeout applies only to starting the watch
     * @return a future that completes when the watch has started, or fails like a read, with {@link RevisionInFutureException} or with
     *     {@code TooManyWatchesException}
     * @throws InvalidFieldException if the query is invalid
     * @throws NotServingException if the caller must use another node
     */
    public CompletableFuture<Subscription> watch(Caller caller, WatchQuery query, WatchOutlet outlet) {
        WatchFilter filter = filter(query);
        query.read().check("read");
        query.resume().ifPresent(Watches::check);
        Pass pass = reads.admission().admitRead(caller, Action.WATCH, query.read(), WatchRights.needs(filter));
        return reads.view(pass, query.read())
                .thenCompose(from -> {
                    from.requireKnown(() -> canContinue(from, query) && hasInstances(from, filter));
                    return isBehind(from, query)
                            ? reads.view(pass, ReadOptions.LINEARIZABLE) // includes every committed revision
                            : CompletableFuture.completedFuture(from);
                })
                .thenApply(from -> {
                    Optional<Resume> resume =
                            query.resume().map(point -> new Resume(point.revision(), isOwn(point, from)));
                    resume.filter(point -> point.sameCluster()
                                    && point.revision() > from.view().image().revision())
                            .ifPresent(point -> {
                                throw new RevisionInFutureException(
                                        point.revision(), from.view().image().revision());
                            });
                    WatchRights rights = new WatchRights(pass, from, filter);
                    return hub.watch(new WatchStart(from.view(), resume, rights), rights.narrowed(), outlet);
                });
    }

    /** Returns true unless the caller has seen a later state, or one of another cluster. */
    private boolean canContinue(ReadView from, WatchQuery query) {
        return !isBehind(from, query)
                && query.resume().map(point -> isOwn(point, from)).orElse(true);
    }

    /** Returns true if an instance matches in each service that is watched by name, or else in the namespace. */
    private static boolean hasInstances(ReadView from, WatchFilter filter) {
        CatalogView view = from.view();
        if (filter.services().isEmpty()) {
            return from.services(filter.namespace(), "", Integer.MAX_VALUE).stream()
                    .anyMatch(service -> view.views(service).stream().anyMatch(filter.keeps()));
        }
        return filter.services().stream()
                .allMatch(name -> view.instancesOf(new ServiceKey(filter.namespace(), name)).stream()
                        .anyMatch(filter.keeps()));
    }

    /** Returns true if this node may not have applied the revision or the founding id that the caller has seen. */
    private boolean isBehind(ReadView from, WatchQuery query) {
        StateImage image = from.view().image();
        return query.resume()
                .filter(point -> point.clusterId().equals(clusterId))
                .filter(point -> isOwn(point, from) ? point.revision() > image.revision() : image.foundingId() == 0)
                .isPresent();
    }

    private boolean isOwn(ResumePoint point, ReadView from) {
        return point.clusterId().equals(clusterId)
                && (point.foundingId() == 0 || point.foundingId() == from.view().foundingId());
    }

    private static WatchFilter filter(WatchQuery query) {
        String namespace = InstanceRules.namespace("namespace", query.namespace());
        FieldRules.count("services", query.services().size(), MAX_SERVICES);
        SortedSet<String> services = new TreeSet<>();
        for (int i = 0; i < query.services().size(); i++) {
            services.add(FieldRules.name("services[" + i + ']', query.services().get(i), InstanceRules.MAX_NAME_BYTES));
        }
        Selector selector = selector(query);
        return new WatchFilter(
                namespace,
                services,
                instance -> query.filter().keeps(instance)
                        && selector.matches(instance.instance().spec()));
    }

    private static Selector selector(WatchQuery query) {
        return SelectorText.read("selector", query.selector());
    }

    private static void check(ResumePoint point) {
        FieldRules.name("resume.cluster_id", point.clusterId(), InstanceRules.MAX_NAME_BYTES);
        FieldRules.number("resume.revision", point.revision(), 0, Long.MAX_VALUE);
    }

    /** Returns the selected instances of each service that a watch names. The query must already have been validated. */
    public static SortedMap<String, Selection> explain(CatalogView view, WatchQuery query) {
        WatchFilter filter = filter(query);
        Choice choice = Choice.of(query.filter(), selector(query));
        SortedMap<String, Selection> explained = new TreeMap<>();
        filter.services()
                .forEach(service -> explained.put(
                        service, Selection.of(view, new ServiceKey(filter.namespace(), service), choice)));
        return explained;
    }

    /** Returns a catalog reader for a protocol server that follows all changes once, on behalf of all its callers. */
    public CatalogReads catalogReads() {
        return new CatalogReads(reads, hub);
    }

    /** Returns this node's current view and an upper bound on its age. */
    public ReadView now() {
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
    public static void judged(WatchHub hub, Optional<Divergence> found) {
        found.map(StateAgreement.Divergence::of)
                .ifPresentOrElse(
                        wrong -> hub.endAll(new NotServingException(Reason.STATE_DIVERGED, wrong.toString())),
                        hub::goOn);
    }
}
