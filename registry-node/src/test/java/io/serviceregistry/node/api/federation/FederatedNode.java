package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.AuthorizedCatalogReader;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.DiscoveryQuery;
import io.serviceregistry.node.api.operation.LocalCatalogSource;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.ManualMirror;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.RandomExecutor;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The read side of one node, with mirrors of the default namespace that a test fills, and executors that it runs. */
final class FederatedNode {
    static final int MAX_WATCHES = 8;
    static final Duration STALE_AFTER = Duration.ofSeconds(30);
    static final ApiCaller ANONYMOUS = AuthFixtures.anonymous(Duration.ofSeconds(10));

    final RecordedCluster local;
    final ManualClock clock;
    final ManualReadiness readiness = new ManualReadiness();
    final RandomExecutor thread = RandomExecutor.inOrder();
    final RandomExecutor pool;
    final WatchHub hub;
    final AdmissionControl admission;
    final MirrorSet mirrors;
    final FederationOperations federation;
    long localAgeMillis = 10;

    /** Runs once, when the next watch has chosen the view to start from, but has not started yet. */
    Runnable beforeNextWatch = () -> {};

    FederatedNode(RecordedCluster local, ManualClock clock, RandomExecutor pool, WatchLimits limits) {
        this.local = local;
        this.clock = clock;
        this.pool = pool;
        ViewPublisher views = local.log.views();
        ReadBarrier barrier = timeout -> CompletableFuture.completedFuture(views.current());
        AuthServices auth = AuthFixtures.auth(AuthFixtures.OPEN, AuthFixtures.NO_RATE_LIMITS, clock);
        admission = new AdmissionControl(readiness, auth, views, barrier, (caller, action) -> {});
        hub = new WatchHub(limits, views::current, thread, pool);
        local.feed.subscribe(hub, Runnable::run).reset();
        ConsistentViewProvider reads = new ConsistentViewProvider(
                barrier, views, () -> OptionalLong.of(localAgeMillis), new ManualScheduler(clock));
        mirrors = new MirrorSet(
                STALE_AFTER,
                STALE_AFTER.toMillis(),
                clock,
                remote -> CompletableFuture.completedFuture(Optional.empty()));
        federation = new FederationOperations(
                local.id,
                local.id,
                new DiscoveryOperations(local.id, new LocalCatalogSource(reads, admission, local.feed, hub)),
                new WatchOperations(local.id, reads, admission, hub),
                new AuthorizedCatalogReader(reads, admission),
                hub,
                mirrors,
                new WatchClock());
        connect("west", "north");
    }

    FederatedNode(RecordedCluster local, ManualClock clock) {
        this(local, clock, RandomExecutor.inOrder(), new WatchLimits(1_000, 1 << 20, MAX_WATCHES));
    }

    /** Sets the mirrored remotes, in failover order. */
    void connect(String... remotes) {
        mirrors.configure(
                Stream.of(remotes).map(name -> remote(name, List.of())).toList());
    }

    static RemoteCluster remote(String name, List<String> homes) {
        return new RemoteCluster(name, List.of("127.0.0.1:1"), false, "", "", "", List.of("default"), homes, 0, 1);
    }

    ManualMirror mirror(String remote) {
        return new ManualMirror(mirrors.find(remote, "default").orElseThrow());
    }

    /** Replaces a mirror with the current state of a cluster, and makes it fresh. */
    void load(String remote, RecordedCluster cluster) {
        mirror(remote).replace(cluster.view(), cluster.id);
        mirror(remote).confirm(clock.monotonicNanos());
        settle();
    }

    /** Delivers the changes that a mirror lacks. */
    void follow(String remote, RecordedCluster cluster) {
        mirror(remote).advance(cluster.view(), cluster.between(revision(remote), cluster.revision()));
        settle();
    }

    long revision(String remote) {
        return mirror(remote).mirror().current().orElseThrow().view().image().revision();
    }

    /** Runs all queued tasks. */
    void settle() {
        int ran;
        do {
            ran = thread.run(Integer.MAX_VALUE) + pool.run(Integer.MAX_VALUE);
        } while (ran > 0);
    }

    /** Ticks until every watch has had a bookmark. */
    void sendBookmarks() {
        for (int i = 0; i < 5; i++) {
            hub.tick();
            settle();
        }
    }

    /** The clock of the watches, which each reads when it is created. */
    private final class WatchClock implements Clock {
        @Override
        public long monotonicNanos() {
            long nanos = clock.monotonicNanos();
            Runnable action = beforeNextWatch;
            beforeNextWatch = () -> {};
            action.run();
            return nanos;
        }

        @Override
        public long wallMillis() {
            return clock.wallMillis();
        }
    }

    static DiscoveryQuery orders(ReadConsistencyParameters read) {
        return new DiscoveryQuery(
                Fixtures.service("orders"),
                HealthFilter.ALL,
                "",
                DiscoveryQuery.PreferredZone.NONE,
                DiscoveryQuery.PageRequest.ALL,
                read);
    }
}
