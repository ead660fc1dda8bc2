package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceSnapshot.Source;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.HomeRoute;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.concurrent.RecoveringScheduler;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.internal.watch.WatchObserver;
import io.serviceregistry.client.internal.watch.WatchUpdate;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory view of one service, kept up to date by a watch on all its instances.
 *
 * <p>Until the registry responds, the view serves the cache file, or else the fallback addresses. It then mirrors the registry, with one
 * exception: if the registry's history has changed because its data was lost or restored, the missing instances are retained as
 * {@link OrphanedInstances orphans} for as long as they may still register again. The instances in the cache file of another cluster are not.
 *
 * <p>Updated on the scheduler's thread. {@link #current} may be called from any thread.
 */
public final class LiveServiceView implements WatchObserver {

    private static final ClientLog log = ClientLog.of(LiveServiceView.class);

    private final ViewQuery query;
    private final ClusterChoice choice;
    private final Environment env;
    private final ReconnectingWatch watch;
    private final @Nullable ViewCacheWriter saver;
    private final OrphanedInstances orphans = new OrphanedInstances();
    private final RecoveringScheduler expiry;
    private final List<ListenerEntry> listeners = new ArrayList<>();
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;
    private List<Instance> reported = List.of();
    private EmptyReason emptyReason = EmptyReason.UNRECOGNIZED;
    private long revision;
    private String clusterName = "";
    private volatile ServiceSnapshot current;

    private record ListenerEntry(ViewListener listener, ListenerNotifier notifier) {}

    /** The dependencies of a view. {@code scheduler} must be the scheduler of {@code watches}; {@code addresses} are the configured ones. */
    public record Environment(
            SerialScheduler scheduler,
            HomeRoute<WatchDependencies> watches,
            ListenerNotifier notifier,
            InstantSource wallClock,
            List<String> addresses) {}

    /** Creates a view and loads its cache file, if any. No node is contacted before {@link #start}. */
    public LiveServiceView(ViewQuery query, ClusterChoice choice, Environment env) {
        this.query = query;
        this.choice = choice;
        this.env = env;
        Path directory = query.cacheDirectory();
        ViewCacheFile file = directory == null ? null : new ViewCacheFile(directory, query, choice, env.addresses());
        this.saver = file == null
                ? null
                : new ViewCacheWriter(file, env.scheduler(), env.notifier().completions());
        this.current = initialSnapshot(file == null ? Optional.empty() : file.load());
        this.expiry = new RecoveringScheduler(env.scheduler(), this::expireOrphans);
        this.watch = new ReconnectingWatch(watchQuery(query), choice, this, env.watches(), true);
    }

    private ServiceSnapshot initialSnapshot(Optional<CachedServiceViewFile> saved) {
        if (saved.isPresent() && !saved.get().instances().isEmpty()) {
            cluster = saved.get().cluster();
            revision = saved.get().revision();
            clusterName = saved.get().clusterName();
            return ServiceSnapshot.cache(
                            revision, saved.get().instances(), saved.get().savedAt())
                    .withCluster(clusterName);
        }
        return query.fallback().isEmpty() ? ServiceSnapshot.NONE : ServiceSnapshot.fallback(fallbackInstances());
    }

    /** Creates instances from the static fallback addresses. They have no lease and are assumed to be healthy. */
    private List<Instance> fallbackInstances() {
        List<Instance> instances = new ArrayList<>();
        for (String uri : query.fallback()) {
            String id = "fallback-" + (instances.size() + 1);
            InstanceSpec spec = InstanceSpec.of(new InstanceKey(query.namespace(), query.service(), id))
                    .withEndpoint("", uri)
                    .withLease(LeasePolicy.withoutTtl());
            instances.add(new Instance(
                    spec,
                    0,
                    EffectiveStatus.UP,
                    false,
                    true,
                    null,
                    0,
                    0,
                    0,
                    0,
                    ChangeReason.UNTOLD,
                    0,
                    0,
                    null,
                    0,
                    null));
        }
        return instances;
    }

    /** Returns the query of the watch. By default it includes unhealthy instances, so that the view can report why none is healthy. */
    private static WatchQuery watchQuery(ViewQuery query) {
        return new WatchQuery(
                query.namespace(),
                List.of(query.service()),
                query.passingOnly() ? InstanceFilter.PASSING : InstanceFilter.ALL,
                query.selector(),
                ReadOptions.linearizable());
    }

    public LiveServiceView start() {
        watch.start();
        return this;
    }

    public ViewQuery query() {
        return query;
    }

    public ReconnectingWatch watch() {
        return watch;
    }

    public ServiceSnapshot current() {
        return current;
    }

    /** Returns an upper bound for the age of the current snapshot, or empty if it is unknown. */
    public Optional<Duration> age() {
        ServiceSnapshot known = current;
        return known.source() == Source.CACHE
                ? known.savedAt()
                        .map(savedAt ->
                                Duration.between(savedAt, env.wallClock().instant()))
                : watch.age();
    }

    /** Adds a listener, which receives the current snapshot and then every change. A null executor means the client's listener thread. */
    public void addListener(ViewListener listener, @Nullable Executor executor) {
        ListenerNotifier notifier = executor == null
                ? env.notifier()
                : new ListenerNotifier(executor, env.notifier().completions());
        env.scheduler().execute(() -> {
            listeners.add(new ListenerEntry(listener, notifier));
            ServiceSnapshot known = current;
            List<InstanceEvent> events = SnapshotDifference.between(List.of(), known.all(), known.revision());
            notifier.dispatch(() -> listener.changed(new ViewChange(ServiceSnapshot.NONE, known, events)));
        });
    }

    /** Removes a listener. Notifications that are already queued are still delivered. */
    public void removeListener(ViewListener listener) {
        env.scheduler().execute(() -> listeners.removeIf(each -> each.listener() == listener));
    }

    /** Closes the view, which keeps serving its last snapshot. The future completes once the cache file, if any, is written. */
    public CompletableFuture<Void> close() {
        return watch.close()
                .thenCompose(unused -> saver == null ? CompletableFuture.<Void>completedFuture(null) : saver.close());
    }

    @Override
    public void synced(WatchUpdate.Synced step) {
        long now = env.scheduler().nowNanos();
        Set<InstanceKey> named = step.current().instances().keySet();
        EmptyReason given = step.emptyReasons().get(query.service());
        boolean sameHistory =
                step.cluster().continues(cluster) && step.current().revision() >= revision;
        boolean explained = sameHistory && (given != null || !named.isEmpty());
        // A stream that starts with a snapshot does not announce a failover, so compare the clusters too.
        boolean failedOver = choice.isFailover()
                && !step.clusterName().equals(clusterName)
                && step.current().instances().values().stream().anyMatch(Instance::healthy);
        boolean foreignCache =
                current.source() == Source.CACHE && !step.cluster().clusterId().equals(cluster.clusterId());
        if (explained || failedOver || foreignCache || step.authoritative() || query.passingOnly()) {
            orphans.clear();
        } else if (current.source() != Source.FALLBACK) {
            current.all().stream()
                    .filter(instance -> !named.contains(instance.key()))
                    .forEach(instance -> orphans.add(instance, query.selector(), now));
        }
        named.forEach(orphans::resolve);
        if (!orphans.isEmpty()) {
            log.warn(
                    "{} instances of {} are missing from the registry without explanation; retaining them for now",
                    orphans.instances().size(),
                    query.service());
        }
        cluster = step.cluster();
        clusterName = step.clusterName();
        emptyReason = Objects.requireNonNullElse(
                given, query.passingOnly() ? EmptyReason.FILTERED_OUT : EmptyReason.UNRECOGNIZED);
        reported = step.current().all();
        revision = step.current().revision();
        publish(null);
        scheduleOrphanExpiry();
    }

    @Override
    public void changed(WatchUpdate.Changed step) {
        boolean plain = orphans.isEmpty() && current.source() == Source.REGISTRY;
        step.changes().events().forEach(event -> orphans.resolve(event.key()));
        // The registry does not report instances that the query excludes, so the service may still exist.
        emptyReason = query.selector().isEmpty() && !query.passingOnly()
                ? EmptyReason.NO_SUCH_SERVICE
                : EmptyReason.FILTERED_OUT;
        reported = step.current().all();
        revision = step.current().revision();
        publish(plain ? step.changes().events() : null);
    }

    @Override
    public boolean acceptsUnknownAge() {
        return revision == 0;
    }

    @Override
    public void stateChanged(WatchState previous, WatchState next) {
        for (ListenerEntry each : List.copyOf(listeners)) {
            each.notifier().dispatch(() -> each.listener().stateChanged(previous, next));
        }
    }

    /** Publishes and saves a new snapshot. If {@code events} is null, they are computed by comparison with the previous snapshot. */
    private void publish(@Nullable List<InstanceEvent> events) {
        ServiceSnapshot previous = current;
        ServiceSnapshot next =
                ServiceSnapshot.registry(revision, withOrphans(), emptyReason).withCluster(clusterName);
        current = orphans.isEmpty() ? next : next.kept();
        save();
        ServiceSnapshot known = current;
        ViewChange change = new ViewChange(
                previous,
                known,
                events != null ? events : SnapshotDifference.between(previous.all(), known.all(), revision));
        for (ListenerEntry each : List.copyOf(listeners)) {
            each.notifier().dispatch(() -> each.listener().changed(change));
        }
    }

    private List<Instance> withOrphans() {
        if (orphans.isEmpty()) {
            return reported;
        }
        List<Instance> all = new ArrayList<>(reported);
        all.addAll(orphans.instances());
        all.sort(Comparator.comparing(Instance::key));
        return all;
    }

    /** Saves the registry's own list, even if it is empty. Otherwise every restart would retain the same orphans again. */
    private void save() {
        if (saver != null) {
            saver.save(new CachedServiceViewFile(
                    cluster, clusterName, revision, reported, env.wallClock().instant()));
        }
    }

    private void scheduleOrphanExpiry() {
        orphans.nanosLeft(env.scheduler().nowNanos()).ifPresent(nanos -> expiry.schedule(nanos, this::expireOrphans));
    }

    private void expireOrphans() {
        orphans.expire(env.scheduler().nowNanos());
        if (withOrphans().size() < current.all().size()) {
            publish(null);
        }
        scheduleOrphanExpiry();
    }
}
