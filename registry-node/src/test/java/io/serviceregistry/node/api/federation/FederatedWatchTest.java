package io.serviceregistry.node.api.federation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.ClusterNotMirroredException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.watch.WatchMessage.Resync;
import io.serviceregistry.node.watch.WatchTooSlowException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when federated watches resume, resync and end. {@link FederatedWatchSimulation} verifies the contents of their messages. */
class FederatedWatchTest {
    private final ManualClock clock = new ManualClock();
    private final RecordedCluster east = new RecordedCluster("east");
    private final RecordedCluster west = new RecordedCluster("west").register("orders/w-1");
    private final FederatedNode node = new FederatedNode(east, clock);
    private final FederatedNode other = new FederatedNode(east, clock);
    private final FederatedWatcher watcher = FederatedWatcher.of("west");

    @BeforeEach
    void loadMirrors() {
        node.load("west", west);
        other.load("west", west);
    }

    @Test
    void resumesWithoutASnapshotOnANodeThatIsBehind() {
        watcher.openAndSettle(node);
        west.skipRevision();
        node.follow("west", west.register("orders/w-2"));

        watcher.openAndSettle(other);
        west.skipRevision();
        other.follow("west", west.register("orders/w-3"));

        assertThat(watcher.ids()).containsExactly("w-1", "w-2", "w-3");
        assertThat(watcher.snapshots).isOne();
    }

    @Test
    void resyncsIfItsRevisionIsInsideARangeThatTheMirrorCoalesces() {
        long before = west.revision();
        node.follow("west", west.register("orders/brief"));
        watcher.openAndSettle(node).openAndSettle(other);
        west.deregister("orders/brief");

        other.mirror("west")
                .advance(
                        west.view(),
                        List.of(new ChangeSet(west.revision(), 0, List.of(new CoalescedRevisions(before)))));
        other.settle();

        assertThat(watcher.ids()).containsExactly("w-1");
    }

    @Test
    void doesNotGoBackIfTheMirrorCoalescesItsRevisionWhileItResumes() {
        long before = west.revision();
        west.deregister("orders/w-1");
        node.follow("west", west.register("orders/w-2"));
        watcher.openAndSettle(node);
        List<List<String>> seen = new ArrayList<>();
        watcher.onUpdate = () -> seen.add(watcher.ids());
        west.register("orders/w-3");

        other.beforeNextWatch = () -> other.mirror("west")
                .advance(
                        west.view(),
                        List.of(new ChangeSet(west.revision(), 0, List.of(new CoalescedRevisions(before)))));
        watcher.openAndSettle(other);

        assertThat(seen).containsExactly(List.of("w-2", "w-3"));
    }

    @Test
    void doesNotGoBackIfTheNodePausesWhileItResumes() {
        node.follow("west", west.register("orders/w-2"));
        watcher.openAndSettle(node);
        other.mirror("west").confirm(clock.monotonicNanos());

        other.beforeNextWatch = () -> clock.jump(Duration.ofSeconds(1));
        watcher.openAndSettle(other);

        assertThat(watcher.ids()).containsExactly("w-1", "w-2");
    }

    @Test
    void resyncsIfTheRemoteTurnsOutNotToHaveTheRevision() {
        watcher.openAndSettle(node);
        node.follow("west", new RecordedCluster("west").register("orders/w-1", "orders/lost"));
        watcher.openAndSettle(other);

        clock.jump(Duration.ofSeconds(1));
        other.mirror("west").confirm(clock.monotonicNanos());
        other.sendBookmarks();

        assertThat(watcher.ids()).containsExactly("w-1");
    }

    @Test
    void aChangeAtTheSameRevisionResyncsOpenAndResumedWatchesOnce() {
        FederatedWatcher away = FederatedWatcher.of("west").openAndSettle(node);
        away.close();
        watcher.openAndSettle(node);

        CatalogView rewritten =
                new RecordedCluster("west").register("orders/w-9").view();
        for (FederatedNode each : List.of(node, other)) {
            each.mirror("west").replace(rewritten, "west", west.revision() + 1);
            each.settle();
        }

        assertThat(watcher.ids()).containsExactly("w-9");
        assertThat(away.openAndSettle(node).ids()).containsExactly("w-9");
        assertThat(away.openAndSettle(node).openAndSettle(other).resyncs).containsExactly(Resync.Reason.STATE_REPLACED);
    }

    @Test
    void instancesThatOnlyOneNodeRetainsDoNotSurviveAMoveToAnother() {
        node.mirror("west")
                .replace(new RecordedCluster("west").register("orders/retained").view(), "west", Long.MAX_VALUE);
        watcher.openAndSettle(node);

        assertThat(watcher.openAndSettle(other).ids()).containsExactly("w-1");
    }

    @Test
    void aRevisionThatWasRolledBackIsNotResumedOnceItRecurs() {
        node.follow("west", west.register("orders/w-2"));
        watcher.openAndSettle(node).close();
        RecordedCluster restored = new RecordedCluster("west").register("orders/w-1");

        node.load("west", restored);
        node.follow("west", restored.register("orders/w-3"));

        assertThat(watcher.openAndSettle(node).ids()).containsExactly("w-1", "w-3");
    }

    @Test
    void aChangeOfLocalPermissionsEndsTheWatchAndTheResumedOneSeesTheNewServices() {
        node.follow("west", west.register("billing/b-1"));
        east.apply(AuthFixtures.grant("app", AuthFixtures.rule(AccessVerb.DISCOVER, "orders")));
        east.apply(new SetClosed(true));
        watcher.services = List.of();
        watcher.caller = new ApiCaller(
                "", Duration.ofSeconds(1), RequestCredentials.of(List.of("Bearer " + AuthFixtures.token("app")), null));
        assertThat(watcher.openAndSettle(node).ids()).containsExactly("w-1");

        east.apply(AuthFixtures.grant("unrelated", AuthFixtures.rule(AccessVerb.DISCOVER, "orders")));
        node.settle();
        assertThat(watcher.end).isNull();
        assertThat(watcher.openAndSettle(node).snapshots).isOne();

        east.apply(AuthFixtures.grant("app", AuthFixtures.rule(AccessVerb.DISCOVER, "billing")));
        node.settle();
        assertThat(watcher.end).isInstanceOf(AuthorizationException.class);
        assertThat(watcher.openAndSettle(node).ids()).containsExactly("b-1");
    }

    @Test
    void bookmarksAdvanceAfterAnUpgradeHasGivenTheRemoteABootstrapId() {
        watcher.openAndSettle(node);
        west.log.change(registry -> registry.apply(new FoundCluster(1_000)));
        west.skipRevision();

        node.follow("west", west);
        node.sendBookmarks();

        assertThat(watcher.source.view().bootstrapId()).isEqualTo(1_000);
        assertThat(watcher.position.revision()).isEqualTo(west.revision());
    }

    @Test
    void theLagOfTheNodeIncludesTheWatchesOfMirrors() {
        watcher.openAndSettle(node).read(0);
        node.follow("west", west.register("orders/w-2", "orders/w-3"));
        node.sendBookmarks();
        assertThat(node.hub.maxLag()).isEqualTo(2);

        watcher.read(Integer.MAX_VALUE);
        node.sendBookmarks();
        assertThat(node.hub.maxLag()).isZero();
    }

    @Test
    void bookmarksReportTheAgeOfTheMirror() {
        watcher.openAndSettle(node);

        clock.jump(Duration.ofMinutes(1));
        node.sendBookmarks();

        assertThat(watcher.source.ageMillis()).hasValue(60_000);
        assertThat(watcher.source.origin().stale()).isTrue();
    }

    @Test
    void aSnapshotThatIsReadSlowlyKeepsAgingUnlessItIsStillCurrent() {
        FederatedWatcher current = FederatedWatcher.of("west");
        watcher.open(node).read(1);
        current.open(other).read(1);
        node.settle();
        other.settle();

        clock.jump(Duration.ofMinutes(1));
        node.follow("west", west.register("orders/w-2"));
        for (FederatedNode each : List.of(node, other)) {
            each.mirror("west").confirm(clock.monotonicNanos());
        }
        watcher.read(1);
        current.read(1);
        node.settle();
        other.settle();

        assertThat(watcher.ids()).containsExactly("w-1");
        assertThat(watcher.source.ageMillis()).hasValue(60_000);
        assertThat(watcher.source.origin().stale()).isTrue();
        assertThat(current.ids()).containsExactly("w-1");
        assertThat(current.source.ageMillis()).hasValue(0);
    }

    @Test
    void removingTheRemoteEndsItsWatchesAndMovesThoseWithFailover() {
        watcher.openAndSettle(node);
        FederatedWatcher failover = FederatedWatcher.withFailover(1).openAndSettle(node);

        node.connect("north");
        node.settle();

        assertThat(watcher.end).isInstanceOf(ClusterNotMirroredException.class);
        assertThat(failover.position.clusterId()).isEqualTo("east");
        assertThat(node.hub.open()).isOne();
    }

    @Test
    void watchesShareTheLimitOfTheNodeAndEndWhenItStops() {
        List<FederatedWatcher> open = IntStream.range(0, FederatedNode.MAX_WATCHES)
                .mapToObj(i -> i % 2 == 0 ? FederatedWatcher.of("west") : FederatedWatcher.withFailover(1))
                .map(each -> each.openAndSettle(node))
                .toList();
        assertThatThrownBy(() -> FederatedWatcher.of("east").open(node))
                .cause()
                .has(errorCode(ErrorCode.TOO_MANY_WATCHES));

        node.admission.stop();
        node.settle();

        assertThat(open).allSatisfy(each -> assertThat(each.end).isInstanceOf(NotServingException.class));
        assertThat(node.hub.open()).isZero();
    }

    @Test
    void failoverResumesInTheSameClusterAndResyncsInAnother() {
        FederatedWatcher failover = FederatedWatcher.withFailover(1).openAndSettle(node);
        failover.close();
        other.follow("west", west.register("orders/w-2"));
        assertThat(failover.openAndSettle(other).ids()).containsExactly("w-1", "w-2");
        assertThat(failover.resyncs).isEmpty();

        failover.close();
        east.register("orders/e-1");

        assertThat(failover.openAndSettle(node).ids()).containsExactly("e-1");
        assertThat(failover.resyncs).containsExactly(Resync.Reason.FAILOVER);
    }

    @Test
    void aWatchWithFailoverDoesNotRetainTheLocalStateThatItStartedFrom() {
        east.register("orders/e-1");
        FederatedWatcher failover = FederatedWatcher.withFailover(1).openAndSettle(node);
        WeakReference<CatalogView> start = new WeakReference<>(failover.source.view());

        east.register("orders/e-2");
        node.settle();
        other.settle();

        assertCollected(start);
        assertThat(failover.ids()).containsExactly("e-1", "e-2");
    }

    @Test
    void aClosedWatchRetainsNoMirrorContentWhileItsCallStaysOpen() {
        watcher.openAndSettle(node).read(0);
        node.follow("west", west.register("orders/w-2"));
        WeakReference<CatalogView> old = new WeakReference<>(west.view());
        for (int i = 0; i < 100 && watcher.end == null; i++) {
            node.sendBookmarks();
        }

        node.load("west", west.register("orders/w-3"));

        assertCollected(old);
        assertThat(watcher.end).isInstanceOf(WatchTooSlowException.class);
    }

    private void assertCollected(WeakReference<?> reference) {
        east.views.clear();
        west.views.clear();
        await().untilAsserted(() -> {
            System.gc();
            assertThat(reference.get()).isNull();
        });
    }
}
