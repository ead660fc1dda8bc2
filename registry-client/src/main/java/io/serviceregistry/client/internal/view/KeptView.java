package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceSnapshot.Source;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.EndlessLoop;
import io.serviceregistry.client.internal.call.News;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.watch.KeptWatch;
import io.serviceregistry.client.internal.watch.WatchObserver;
import io.serviceregistry.client.internal.watch.WatchStep;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory view of one service, kept up to date by a watch on all its instances.
 *
 * <p>Until the registry responds, the view serves the cache file, or else the fallback addresses. It then mirrors the registry, with one
 * exception: if the registry's history has changed because its data was lost or restored, the missing instances are retained as
 * {@link Orphans orphans} for as long as they may still register again.
 *
 * <p>Updated on the scheduler's thread. {@link #current} may be called from any thread.
 */
public final class KeptView implements WatchObserver {

    private static final Logger log = LoggerFactory.getLogger(KeptView.class);

    private final ViewQuery query;
    private final Environment env;
    private final KeptWatch watch;
    private final @Nullable ViewSaver saver;
    private final Orphans orphans = new Orphans();
    private final EndlessLoop expiry;
    private final List<Registered> listeners = new ArrayList<>();
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;
    private List<Instance> told = List.of();
    private EmptyReason whyNone = EmptyReason.UNRECOGNIZED;
    private long revision;
    private volatile ServiceSnapshot current;

    private record Registered(ViewListener listener, News news) {}

    /** The dependencies shared by all views of a client. {@code scheduler} must be the scheduler of {@code watches}. */
    public record Environment(Scheduler scheduler, KeptWatch.Environment watches, News news, InstantSource wallClock) {}

    /** Creates a view and loads its cache file, if any. No node is contacted before {@link #start}. */
    public KeptView(ViewQuery query, Environment env) {
        this.query = query;
        this.env = env;
        Path directory = query.cacheDirectory();
        ViewFile file = directory == null ? null : new ViewFile(directory, query);
        this.saver = file == null
                ? null
                : new ViewSaver(file, env.scheduler(), env.news().completions());
        this.current = beginning(file == null ? Optional.empty() : file.load());
        this.expiry = new EndlessLoop(env.scheduler(), this::expireOrphans);
        this.watch = new KeptWatch(watchQuery(query), this, env.watches(), true);
    }

    private ServiceSnapshot beginning(Optional<SavedView> saved) {
        if (saved.isPresent()) {
            cluster = saved.get().cluster();
            revision = saved.get().revision();
            return ServiceSnapshot.cache(
                    revision, saved.get().instances(), saved.get().savedAt());
        }
        return query.fallback().isEmpty() ? ServiceSnapshot.NONE : ServiceSnapshot.fallback(FixedInstances.of(query));
    }

    /** Returns a linearizable query for all instances, including unhealthy ones, so that the view can report why none is healthy. */
    private static WatchQuery watchQuery(ViewQuery query) {
        return new WatchQuery(
                query.namespace(),
                List.of(query.service()),
                InstanceFilter.ALL,
                query.selector(),
                ReadOptions.linearizable());
    }

    /** Starts the view's watch. */
    public KeptView start() {
        watch.start();
        return this;
    }

    public ViewQuery query() {
        return query;
    }

    /** Returns the watch that updates this view. */
    public KeptWatch watch() {
        return watch;
    }

    /** Returns the current snapshot of the service. */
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
    public void listen(ViewListener listener, @Nullable Executor executor) {
        News news =
                executor == null ? env.news() : new News(executor, env.news().completions());
        env.scheduler().execute(() -> {
            listeners.add(new Registered(listener, news));
            ServiceSnapshot known = current;
            List<InstanceEvent> events = SnapshotDifference.between(List.of(), known.all(), known.revision());
            news.tell(() -> listener.changed(new ViewChange(ServiceSnapshot.NONE, known, events)));
        });
    }

    /** Removes a listener. Notifications that are already queued are still delivered. */
    public void forget(ViewListener listener) {
        env.scheduler().execute(() -> listeners.removeIf(each -> each.listener() == listener));
    }

    /** Closes the view, which keeps serving its last snapshot. The future completes once the cache file, if any, is written. */
    public CompletableFuture<Void> close() {
        return watch.close()
                .thenCompose(unused -> saver == null ? CompletableFuture.<Void>completedFuture(null) : saver.finish());
    }

    @Override
    public void synced(WatchStep.Synced step) {
        long now = env.scheduler().nowNanos();
        Set<InstanceKey> named = step.current().instances().keySet();
        EmptyReason given = step.whyNone().get(query.service());
        boolean sameHistory =
                step.cluster().continues(cluster) && step.current().revision() >= revision;
        boolean explained = sameHistory && (given != null || !named.isEmpty());
        if (explained) {
            orphans.clear();
        } else if (current.source() != Source.FALLBACK) {
            current.all().stream()
                    .filter(instance -> !named.contains(instance.key()))
                    .forEach(instance -> orphans.add(instance, now));
        }
        named.forEach(orphans::resolve);
        if (!orphans.isEmpty()) {
            log.warn(
                    "{} instances of {} are missing from the registry without explanation; retaining them for now",
                    orphans.instances().size(),
                    query.service());
        }
        cluster = step.cluster();
        whyNone = given == null ? EmptyReason.UNRECOGNIZED : given;
        take(step.current().all(), step.current().revision());
        become(null);
        expireOrphansInTime();
    }

    @Override
    public void changed(WatchStep.Changed step) {
        boolean plain = orphans.isEmpty() && current.source() == Source.REGISTRY;
        step.changes().events().forEach(event -> orphans.resolve(event.key()));
        // The registry does not report instances that a selector excludes, so the service may still exist.
        whyNone = query.selector().isEmpty() ? EmptyReason.NO_SUCH_SERVICE : EmptyReason.FILTERED_OUT;
        take(step.current().all(), step.current().revision());
        become(plain ? step.changes().events() : null);
    }

    @Override
    public boolean acceptsUnknownAge() {
        return revision == 0;
    }

    @Override
    public void stateChanged(WatchState previous, WatchState next) {
        for (Registered each : List.copyOf(listeners)) {
            each.news().tell(() -> each.listener().stateChanged(previous, next));
        }
    }

    private void take(List<Instance> instances, long atRevision) {
        told = instances;
        revision = atRevision;
    }

    /** Publishes and saves a new snapshot. If {@code events} is null, they are computed by comparison with the previous snapshot. */
    private void become(@Nullable List<InstanceEvent> events) {
        ServiceSnapshot previous = current;
        ServiceSnapshot next = ServiceSnapshot.registry(revision, withOrphans(), whyNone);
        current = orphans.isEmpty() ? next : next.kept();
        save();
        ServiceSnapshot known = current;
        ViewChange change = new ViewChange(
                previous,
                known,
                events != null ? events : SnapshotDifference.between(previous.all(), known.all(), revision));
        for (Registered each : List.copyOf(listeners)) {
            each.news().tell(() -> each.listener().changed(change));
        }
    }

    private List<Instance> withOrphans() {
        if (orphans.isEmpty()) {
            return told;
        }
        List<Instance> all = new ArrayList<>(told);
        all.addAll(orphans.instances());
        all.sort(Comparator.comparing(Instance::key));
        return all;
    }

    private void save() {
        // Skip empty views, which are useless at startup, and views with orphans, which differ from the registry.
        if (saver != null
                && current.source() == Source.REGISTRY
                && !current.all().isEmpty()) {
            saver.save(new SavedView(
                    cluster, revision, current.all(), env.wallClock().instant()));
        }
    }

    private void expireOrphansInTime() {
        orphans.nanosLeft(env.scheduler().nowNanos()).ifPresent(nanos -> expiry.schedule(nanos, this::expireOrphans));
    }

    private void expireOrphans() {
        orphans.expire(env.scheduler().nowNanos());
        if (withOrphans().size() < current.all().size()) {
            become(null);
        }
        expireOrphansInTime();
    }
}
