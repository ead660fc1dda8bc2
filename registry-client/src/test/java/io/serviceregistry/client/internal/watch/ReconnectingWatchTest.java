package io.serviceregistry.client.internal.watch;

import static io.serviceregistry.client.testkit.TestWatchResponses.bookmark;
import static io.serviceregistry.client.testkit.TestWatchResponses.changes;
import static io.serviceregistry.client.testkit.TestWatchResponses.joined;
import static io.serviceregistry.client.testkit.TestWatchResponses.left;
import static io.serviceregistry.client.testkit.TestWatchResponses.resync;
import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static io.serviceregistry.client.testkit.TestWatchResponses.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ConnectivityState;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.Consistency;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a watch with three fake nodes in virtual time. */
class ReconnectingWatchTest {

    private static final Duration IDLE_TIMEOUT = Duration.ofNanos(ReconnectingWatch.IDLE_TIMEOUT_NANOS);
    private static final Duration SPREAD = Duration.ofNanos(ReconnectingWatch.DEFAULT_SPREAD_NANOS);
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeWatchStreams streams = new FakeWatchStreams();
    private final NodeSelector selector = new NodeSelector(List.of("a", "b", "c"), new Random(ClientTestSeeds.seed()));
    private final RecordingListener listener = new RecordingListener();
    private final List<ReconnectingWatch> ended = new ArrayList<>();
    private final ReconnectingWatch watch = watch(false);

    @BeforeEach
    void start() {
        watch.start();
        scheduler.drain();
    }

    @Test
    void isEmptyUntilTheSnapshotIsComplete() {
        assertThat(streams.last().request().hasResume()).isFalse();
        streams.last().send(snapshot("i-1"));
        streams.last().send(snapshot("i-2"));
        assertThat(watch.current()).isEqualTo(WatchedInstances.NONE);
        assertThat(watch.age()).isEmpty();
        assertThat(watch.state()).isInstanceOf(WatchState.Connecting.class);

        streams.last().send(synced(7));
        assertThat(ids()).containsExactly("i-1", "i-2");
        assertThat(watch.current().revision()).isEqualTo(7);
        assertThat(watch.age()).contains(Duration.ZERO);
        assertThat(watch.state())
                .isEqualTo(new WatchState.Following(streams.last().node()));
        assertThat(listener.synced).hasSize(1);
    }

    @Test
    void appliesChangesWithTheirLastPart() {
        sendSnapshot(7, "i-1");
        streams.last().send(changes(7, 8, true, joined("i-2", 8)));
        assertThat(ids()).containsExactly("i-1");
        streams.last().send(changes(7, 8, false, left("i-1", 8)));
        assertThat(ids()).containsExactly("i-2");
        InstanceChanges changes = listener.changes.get(0);
        assertThat(changes.fromRevision()).isEqualTo(7);
        assertThat(changes.toRevision()).isEqualTo(8);
        assertThat(changes.events())
                .extracting(InstanceEvent::kind)
                .containsExactly(InstanceEvent.Kind.JOINED, InstanceEvent.Kind.LEFT);
    }

    @Test
    void resumesOnANewPreferredNodeWithoutReportingADisconnection() {
        sendSnapshot(7, "i-1");
        FakeWatchStreams.OpenedStream former = streams.last();
        String preferred = selector.ring().get(2);
        selector.prefer(preferred);
        scheduler.advance(Duration.ofSeconds(10));
        assertThat(former.isCancelled()).isTrue();
        assertThat(streams.last().node()).isEqualTo(preferred);
        assertThat(streams.last().request().getResume().getRevision()).isEqualTo(7);
        assertThat(watch.state()).isInstanceOf(WatchState.Following.class);
    }

    @Test
    void stopsWaitingForAHandshakeOnceAnotherNodeServesTheClient() {
        String serving = selector.ring().get(2);
        selector.onConnectionState(serving, ConnectivityState.READY);
        selector.prefer(serving);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(streams.last().node()).isEqualTo(serving);
    }

    @Test
    void waitsLongerForEachStreamThatDoesNotStart() {
        scheduler.advance(Duration.ofSeconds(100));
        assertThat(streams.opened()).as("opened after 0, 15 and 45 s").hasSize(3);
    }

    @Test
    void aLostStreamIsResumedSoonOnAnotherNode() {
        sendSnapshot(7, "i-1");
        FakeWatchStreams.OpenedStream lost = streams.last();
        lost.failWith(Status.UNAVAILABLE.asRuntimeException());
        assertThat(ids()).as("serves the last state").containsExactly("i-1");
        assertThat(watch.state()).isInstanceOf(WatchState.Connecting.class);

        scheduler.advance(SPREAD);
        FakeWatchStreams.OpenedStream next = streams.last();
        assertThat(next.node()).isNotEqualTo(lost.node());
        assertThat(next.request().getResume().getClusterId()).isEqualTo("cluster");
        assertThat(next.request().getResume().getRevision()).isEqualTo(7);
        next.send(changes(7, 9, false, joined("i-2", 9)));
        assertThat(ids()).containsExactly("i-1", "i-2");
        assertThat(watch.state()).isEqualTo(new WatchState.Following(next.node()));
    }

    @Test
    void movesAwayFromARemovedMember() {
        sendSnapshot(7, "i-1");
        FakeWatchStreams.OpenedStream left = streams.last();
        selector.setRing(List.of("d"));
        scheduler.advance(
                Duration.ofNanos(ReconnectingWatch.IDLE_TIMEOUT_NANOS / 3).plus(SPREAD));
        assertThat(left.isCancelled()).isTrue();
        assertThat(streams.last().node()).isEqualTo("d");
        assertThat(streams.last().request().getResume().getRevision()).isEqualTo(7);
    }

    @Test
    void spreadsReconnectsOverTheAnnouncedPeriod() {
        sendSnapshot(7, "i-1");
        Set<Duration> waits = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            streams.last().send(bookmark(7, 0, Duration.ofSeconds(8)));
            streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
            waits.add(timeUntilTheNextStream());
        }
        assertThat(waits)
                .hasSizeGreaterThan(50)
                .allSatisfy(wait -> assertThat(wait).isLessThanOrEqualTo(Duration.ofSeconds(8)));
        assertThat(waits).anySatisfy(wait -> assertThat(wait).isGreaterThan(Duration.ofSeconds(4)));
    }

    @Test
    void honorsTheRetryDelayOnlyAfterAllNodesRejected() {
        Duration retryDelay = Duration.ofMinutes(1);
        sendSnapshot(7, "i-1");
        streams.last().failWith(tooManyWatches(retryDelay));
        assertThat(timeUntilTheNextStream()).isLessThan(retryDelay);
        streams.last().failWith(tooManyWatches(retryDelay));
        assertThat(timeUntilTheNextStream()).isLessThan(retryDelay);
        streams.last().failWith(tooManyWatches(retryDelay));
        assertThat(timeUntilTheNextStream()).isGreaterThanOrEqualTo(retryDelay);
    }

    @Test
    void resyncSnapshotDoesNotResetTheAge() {
        sendSnapshot(7, "i-1");
        scheduler.advance(Duration.ofSeconds(3));
        streams.last().send(resync());
        streams.last().send(snapshot("i-5"));
        streams.last().send(synced(90));
        assertThat(watch.age()).contains(Duration.ofSeconds(3));
        streams.last().send(bookmark(90, 2_000));
        assertThat(watch.age()).contains(Duration.ofSeconds(2));
    }

    @Test
    void fallsBackToALocalReadOnlyIfStaleDataIsAllowed() {
        rejectThreeTimes();
        assertThat(lastRead()).isEqualTo(Consistency.CONSISTENCY_LINEARIZABLE);
        sendSnapshot(7, "i-1");
        assertThat(watch.age()).isPresent();

        ReconnectingWatch another = watch(true);
        another.start();
        scheduler.drain();
        rejectThreeTimes();
        assertThat(lastRead()).isEqualTo(Consistency.CONSISTENCY_LOCAL);
        sendSnapshot(7, "i-1");
        assertThat(another.age()).as("no bookmark has reported the age").isEmpty();
        streams.last().send(bookmark(7, 60_000));
        assertThat(another.age()).contains(Duration.ofMinutes(1));
    }

    @Test
    void deadNodesDoNotDelayTheLocalRead() {
        sendSnapshot(7, "i-1");
        watch(true).start();
        scheduler.drain();

        streams.last().failWith(TestResponses.error(Status.Code.UNAVAILABLE, "NO_QUORUM", Map.of(), 0));
        for (int dead = 0; dead < 2; dead++) {
            scheduler.advance(Duration.ofSeconds(1));
            streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
        }
        scheduler.advance(Duration.ofSeconds(1));

        assertThat(lastRead()).isEqualTo(Consistency.CONSISTENCY_LOCAL);
    }

    private void rejectThreeTimes() {
        for (int i = 0; i < 3; i++) {
            assertThat(lastRead()).isEqualTo(Consistency.CONSISTENCY_LINEARIZABLE);
            streams.last().failWith(TestResponses.error(Status.Code.UNAVAILABLE, "NO_QUORUM", Map.of(), 0));
            scheduler.advance(MAX_BACKOFF);
        }
    }

    private Consistency lastRead() {
        return streams.last().request().getRead().getConsistency();
    }

    @Test
    void discardsPartialChangesOfABrokenStream() {
        sendSnapshot(7, "i-1");
        streams.last().send(changes(7, 9, true, joined("i-9", 9)));
        streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
        scheduler.advance(SPREAD);
        assertThat(streams.last().request().getResume().getRevision()).isEqualTo(7);
        streams.last().send(changes(7, 8, false, joined("i-2", 8)));
        assertThat(ids()).containsExactly("i-1", "i-2");
    }

    @Test
    void itResumesFromTheLastBookmark() {
        sendSnapshot(7, "i-1");
        streams.last().send(bookmark(12, 0));
        streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
        scheduler.advance(SPREAD);
        assertThat(streams.last().request().getResume().getRevision()).isEqualTo(12);
    }

    @Test
    void resyncReplacesTheStateOnlyWhenComplete() {
        sendSnapshot(7, "i-1");
        streams.last().send(resync());
        streams.last().send(snapshot("i-5"));
        assertThat(ids()).containsExactly("i-1");
        streams.last().send(synced(90));
        assertThat(ids()).containsExactly("i-5");
        assertThat(listener.synced).hasSize(2);
    }

    @Test
    void movesAwayFromAnUnresponsiveNode() {
        sendSnapshot(7, "i-1");
        FakeWatchStreams.OpenedStream idle = streams.last();
        scheduler.advance(IDLE_TIMEOUT.minusMillis(1));
        assertThat(idle.isCancelled()).isFalse();
        scheduler.advance(IDLE_TIMEOUT);
        assertThat(idle.isCancelled()).isTrue();
        assertThat(streams.last().node()).isNotEqualTo(idle.node());
    }

    @Test
    void reopensAStaleStreamAtTheOnlyAddressWhichMayBeAProxy() {
        FakeWatchStreams.OpenedStream partitioned = streams.last();
        selector.setRing(List.of(partitioned.node()));
        sendSnapshot(7, "i-1");

        partitioned.send(bookmark(7, 11_000));
        scheduler.advance(SPREAD);

        assertThat(partitioned.isCancelled()).isTrue();
        assertThat(streams.last().request().getResume().getRevision()).isEqualTo(7);
    }

    @Test
    void movesAwayFromAPartitionedNodeAtALimitedRate() {
        sendSnapshot(7, "i-1");
        FakeWatchStreams.OpenedStream partitioned = streams.last();
        partitioned.send(bookmark(7, 9_000));
        assertThat(partitioned.isCancelled()).isFalse();
        partitioned.send(bookmark(7, 11_000));
        assertThat(partitioned.isCancelled()).isTrue();
        assertThat(watch.age()).contains(Duration.ZERO); // the snapshot has only just arrived

        scheduler.advance(SPREAD);
        FakeWatchStreams.OpenedStream next = streams.last();
        next.send(bookmark(7, 12_000));
        scheduler.advance(SPREAD);
        assertThat(next.isCancelled())
                .as("no immediate second move if all nodes are stale")
                .isFalse();
        scheduler.advance(Duration.ofSeconds(10));
        next.send(bookmark(7, 22_000));
        scheduler.advance(SPREAD);
        assertThat(next.isCancelled()).isTrue();
    }

    @Test
    void servesTheLastStateAndRetriesDuringAnOutage() {
        sendSnapshot(7, "i-1");
        for (int i = 0; i < 40; i++) {
            streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
            scheduler.advance(MAX_BACKOFF);
        }
        assertThat(ids()).containsExactly("i-1");
        assertThat(watch.age()).hasValueSatisfying(age -> assertThat(age).isEqualTo(MAX_BACKOFF.multipliedBy(40)));
        assertThat(new HashSet<>(streams.opened().stream()
                        .map(FakeWatchStreams.OpenedStream::node)
                        .toList()))
                .containsExactlyInAnyOrder("a", "b", "c");
        assertThat(streams.opened()).hasSize(41);

        streams.last().send(bookmark(8, 0));
        assertThat(watch.state()).isInstanceOf(WatchState.Following.class);
        assertThat(watch.age()).contains(Duration.ZERO);
    }

    @Test
    void dropsAFutureResumePointButKeepsTheInstances() {
        sendSnapshot(7, "i-1");
        streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
        scheduler.advance(SPREAD);
        streams.last()
                .failWith(TestResponses.error(Status.Code.OUT_OF_RANGE, "REVISION_IN_FUTURE", Map.of("limit", "3"), 0));
        assertThat(ids()).containsExactly("i-1");
        scheduler.advance(MAX_BACKOFF);
        assertThat(streams.last().request().hasResume()).isFalse();
    }

    @Test
    void doesNotRetryAnInvalidQuery() {
        streams.last()
                .failWith(TestResponses.error(
                        Status.Code.INVALID_ARGUMENT,
                        "INVALID_FIELD",
                        Map.of("field", "services[0]", "value", "a b", "rule", "a name"),
                        0));
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(watch.state()).isInstanceOf(WatchState.Rejected.class);
        assertThat(streams.opened()).hasSize(1);
        assertThat(ended).containsExactly(watch);
    }

    @Test
    void closeCancelsTheStreamAndStopsReconnecting() {
        sendSnapshot(7, "i-1");
        var unused = watch.close();
        scheduler.drain();
        assertThat(streams.last().isCancelled()).isTrue();
        assertThat(watch.state()).isEqualTo(new WatchState.Closed());
        assertThat(ids()).containsExactly("i-1");
        scheduler.advance(Duration.ofMinutes(1));
        assertThat(streams.opened()).hasSize(1);
        assertThat(scheduler.pendingTasks()).isZero();
    }

    private ReconnectingWatch watch(boolean allowStale) {
        return new ReconnectingWatch(
                WatchQuery.of("default/payments").withFilter(InstanceFilter.ALL),
                ClusterChoice.DEFAULT,
                new WatchListenerAdapter(listener, new ListenerNotifier(Runnable::run, Runnable::run)),
                this::dependencies,
                allowStale);
    }

    private WatchDependencies dependencies() {
        return new WatchDependencies(
                scheduler,
                streams,
                selector,
                new Backoff(Duration.ofMillis(200), MAX_BACKOFF, new SplittableRandom(ClientTestSeeds.seed())),
                InstantSource.system(),
                ended::add,
                () -> 0,
                () -> {},
                ConnectionGate.OPEN);
    }

    private void sendSnapshot(long revision, String... ids) {
        streams.last().send(snapshot(ids));
        streams.last().send(synced(revision));
    }

    private static StatusRuntimeException tooManyWatches(Duration retryDelay) {
        return TestResponses.error(
                Status.Code.RESOURCE_EXHAUSTED, "TOO_MANY_WATCHES", Map.of("limit", "1"), (int) retryDelay.toMillis());
    }

    private Duration timeUntilTheNextStream() {
        int before = streams.opened().size();
        long from = scheduler.nowNanos();
        while (streams.opened().size() == before) {
            scheduler.advance(Duration.ofMillis(1));
        }
        return Duration.ofNanos(scheduler.nowNanos() - from);
    }

    private List<String> ids() {
        return watch.current().all().stream()
                .map(instance -> instance.key().instanceId())
                .toList();
    }

    private static final class RecordingListener implements WatchListener {
        private final List<WatchedInstances> synced = new ArrayList<>();
        private final List<InstanceChanges> changes = new ArrayList<>();

        @Override
        public void synced(WatchedInstances previous, WatchedInstances current) {
            synced.add(current);
        }

        @Override
        public void changed(InstanceChanges changed, WatchedInstances current) {
            changes.add(changed);
        }
    }
}
