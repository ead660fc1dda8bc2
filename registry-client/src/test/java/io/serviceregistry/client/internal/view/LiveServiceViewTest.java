package io.serviceregistry.client.internal.view;

import static io.serviceregistry.client.testkit.TestWatchResponses.bookmark;
import static io.serviceregistry.client.testkit.TestWatchResponses.changes;
import static io.serviceregistry.client.testkit.TestWatchResponses.instance;
import static io.serviceregistry.client.testkit.TestWatchResponses.joined;
import static io.serviceregistry.client.testkit.TestWatchResponses.left;
import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static io.serviceregistry.client.testkit.TestWatchResponses.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ServiceSnapshot.Source;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.client.testkit.TestWatchResponses;
import io.serviceregistry.proto.v1.Consistency;
import io.serviceregistry.proto.v1.EffectiveStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a view with fake nodes in virtual time. Covers the guarantees {@code ServedFromMemory}, {@code NeverEmptiedBySilence} and
 * {@code LabelledSource}.
 */
class LiveServiceViewTest {

    private static final ViewQuery PAYMENTS = ViewQuery.of("default/payments");
    private static final Duration MAX_BACKOFF = Duration.ofSeconds(5);
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final io.serviceregistry.proto.v1.EmptyReason UNEXPLAINED =
            io.serviceregistry.proto.v1.EmptyReason.EMPTY_REASON_UNSPECIFIED;
    private static final io.serviceregistry.proto.v1.EmptyReason NO_SUCH_SERVICE =
            io.serviceregistry.proto.v1.EmptyReason.EMPTY_REASON_NO_SUCH_SERVICE;

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeWatchStreams streams = new FakeWatchStreams();
    private final List<ViewChange> observed = new ArrayList<>();
    private List<String> addresses = List.of("a:7400", "b:7400");
    private Instant wallClock = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path directory;

    @Test
    void mirrorsTheRegistry() {
        LiveServiceView view = startView(PAYMENTS);
        assertThat(view.current()).isSameAs(ServiceSnapshot.NONE);
        assertThat(view.age()).isEmpty();
        assertThat(view.watch().synced()).isNotDone();

        streams.last().send(snapshot("i-1"));
        streams.last().send(synced(7));
        assertThat(view.watch().synced()).isCompleted();
        assertThat(view.current().source()).isEqualTo(Source.REGISTRY);
        assertThat(view.current().revision()).isEqualTo(7);
        assertThat(ids(view.current().healthy())).containsExactly("i-1");

        streams.last().send(changes(7, 8, false, joined("i-2", 8), left("i-1", 8)));
        assertThat(view.current().revision()).isEqualTo(8);
        assertThat(ids(view.current().healthy())).containsExactly("i-2");
        assertThat(observed.get(observed.size() - 1).events())
                .extracting(InstanceEvent::kind)
                .containsExactly(InstanceEvent.Kind.JOINED, InstanceEvent.Kind.LEFT);
    }

    @Test
    void servesTheLastSnapshotDuringAnOutage() {
        LiveServiceView view = startView(PAYMENTS);
        sendSnapshot(7, "i-1");
        ServiceSnapshot known = view.current();
        for (int i = 0; i < 40; i++) {
            streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
            scheduler.advance(MAX_BACKOFF);
        }
        assertThat(view.current()).isSameAs(known);
        assertThat(view.age()).contains(MAX_BACKOFF.multipliedBy(40));
        streams.last().send(bookmark(9, 0));
        assertThat(view.current()).isSameAs(known);
        assertThat(view.age()).contains(Duration.ZERO);
    }

    @Test
    void acceptsAnEmptySnapshotWithAReason() {
        LiveServiceView view = startView(PAYMENTS);
        sendSnapshot(7, "i-1");
        streams.last().send(synced("cluster", 9, NO_SUCH_SERVICE));
        assertThat(view.current().all()).isEmpty();
        assertThat(view.current().source()).isEqualTo(Source.REGISTRY);
        assertThat(view.current().whyNoneHealthy()).contains(EmptyReason.NO_SUCH_SERVICE);
    }

    @Test
    void retainsInstancesOnAnEmptySnapshotWithoutAReason() {
        LiveServiceView view = startView(PAYMENTS);
        sendSnapshot(7, "i-1");
        streams.last().send(synced("cluster", 9, UNEXPLAINED));
        assertThat(view.current().source()).isEqualTo(Source.KEPT);
        assertThat(ids(view.current().healthy())).containsExactly("i-1");
    }

    @ParameterizedTest
    @CsvSource({"'', 2", "primary, 1"})
    void aRetainedInstanceLosesItsExclusiveTagBeforeAnotherGainsIt(String selector, int instances) {
        LiveServiceView view = startView(PAYMENTS.withSelector(selector));
        streams.last().send(snapshot(holder("i-2")));
        streams.last().send(synced(7));

        streams.last().send(snapshot(holder("i-1")));
        streams.last().send(synced("another", 1, UNEXPLAINED));

        assertThat(view.current().healthy())
                .hasSize(instances)
                .filteredOn(instance -> instance.spec().tags().contains("primary"))
                .extracting(instance -> instance.key().instanceId())
                .containsExactly("i-1");
        assertThat(observed.get(observed.size() - 1).events())
                .extracting(event -> event.key().instanceId())
                .containsExactly("i-2", "i-1");
    }

    @Test
    void aNewSnapshotReportsTheLossOfOneOfTwoTagsBeforeItsGain() {
        startView(PAYMENTS);
        var both = holder("i-2").toBuilder();
        both.getSpecBuilder().addTags("backup").addExclusiveTags("backup");
        streams.last().send(snapshot(both.build()));
        streams.last().send(synced(7));

        both.getSpecBuilder().clearTags().addTags("backup");
        streams.last().send(snapshot(holder("i-1")));
        streams.last().send(snapshot(both.build()));
        streams.last().send(synced(9));

        assertThat(observed.get(observed.size() - 1).events())
                .extracting(event -> event.key().instanceId())
                .containsExactly("i-2", "i-1");
    }

    private static io.serviceregistry.proto.v1.Instance holder(String id) {
        var holder = TestWatchResponses.instance(id).toBuilder();
        holder.getSpecBuilder().addTags("primary").addExclusiveTags("primary");
        return holder.build();
    }

    @Test
    void retainsInstancesWhileTheyRegisterWithANewCluster() {
        LiveServiceView view = startView(PAYMENTS);
        sendSnapshot(7, "i-1", "i-2", "i-3");
        streams.last().send(synced("another", 1, NO_SUCH_SERVICE));
        assertThat(view.current().source()).isEqualTo(Source.KEPT);
        assertThat(ids(view.current().healthy())).containsExactly("i-1", "i-2", "i-3");

        scheduler.advance(Duration.ofSeconds(5));
        streams.last().send(changes(1, 2, false, joined("i-2", 2)));
        assertThat(ids(view.current().healthy())).containsExactly("i-1", "i-2", "i-3");
        streams.last().send(changes(2, 3, false, left("i-3", 3))); // a join and a leave, coalesced
        assertThat(ids(view.current().healthy())).containsExactly("i-1", "i-2");
        assertThat(view.current().source()).isEqualTo(Source.KEPT);

        scheduler.advance(TTL.minusSeconds(5));
        assertThat(ids(view.current().healthy()))
                .as("a live i-1 would have registered again by now")
                .containsExactly("i-2");
        assertThat(view.current().source()).isEqualTo(Source.REGISTRY);
    }

    @Test
    void aViewOfPassingInstancesRetainsNoneAfterADataLoss() {
        LiveServiceView view = startView(PAYMENTS.withPassingOnly());
        sendSnapshot(7, "i-1");
        assertThat(ids(view.current().all())).containsExactly("i-1");
        streams.last().send(synced("another", 1, NO_SUCH_SERVICE));
        assertThat(view.current().all()).isEmpty();
    }

    @Test
    void aViewOfPassingInstancesDoesNotLoadTheCacheFileOfAnotherView() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        streams.last().send(snapshot(instance("i-1", EffectiveStatus.EFFECTIVE_STATUS_WARN)));
        streams.last().send(synced(7));
        close(former);

        assertThat(startView(PAYMENTS.withCache(directory).withPassingOnly())
                        .current()
                        .all())
                .isEmpty();
    }

    @Test
    void treatsARolledBackClusterAsANewCluster() {
        LiveServiceView view = startView(PAYMENTS);
        sendSnapshot(7, "i-1", "i-2");
        streams.last().send(snapshot("i-1"));
        streams.last().send(synced(5));
        assertThat(ids(view.current().healthy())).containsExactly("i-1", "i-2");
        scheduler.advance(TTL);
        assertThat(ids(view.current().healthy())).containsExactly("i-1");
    }

    @Test
    void startsFromTheCacheFileAfterARestart() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        assertThat(former.current()).isSameAs(ServiceSnapshot.NONE);
        sendSnapshot(7, "i-1", "i-2");
        close(former);
        wallClock = wallClock.plusSeconds(3_600);

        LiveServiceView view = startView(PAYMENTS.withCache(directory).withFallback("http://10.0.0.1:80"));
        assertThat(view.current().source()).isEqualTo(Source.CACHE);
        assertThat(view.current().revision()).isEqualTo(7);
        assertThat(view.current().healthy()).isEqualTo(former.current().healthy());
        assertThat(view.age()).contains(Duration.ofHours(1));
        assertThat(view.current().savedAt()).contains(wallClock.minusSeconds(3_600));

        sendSnapshot(9, "i-2");
        assertThat(view.current().source()).isEqualTo(Source.REGISTRY);
        assertThat(ids(view.current().healthy())).containsExactly("i-2");
    }

    @Test
    void onlyAViewWithoutDataAcceptsStaleReadsFromARestartedNode() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        assertThat(readAfterStaleOffers()).isEqualTo(Consistency.CONSISTENCY_LOCAL);
        sendSnapshot(7, "i-1");
        close(former);

        startView(PAYMENTS.withCache(directory));
        assertThat(readAfterStaleOffers()).isEqualTo(Consistency.CONSISTENCY_LINEARIZABLE);
    }

    private Consistency readAfterStaleOffers() {
        for (int i = 0; i < 3; i++) {
            streams.last()
                    .failWith(TestResponses.error(
                            Status.Code.UNAVAILABLE, "NOT_READY", Map.of("stale_reads", "true"), 0));
            scheduler.advance(MAX_BACKOFF);
        }
        return streams.last().request().getRead().getConsistency();
    }

    @Test
    void dropsCachedInstancesAsSoonAsAnotherClusterResponds() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        sendSnapshot(7, "i-1");
        close(former);
        LiveServiceView view = startView(PAYMENTS.withCache(directory));
        streams.last().send(synced("another", 9, NO_SUCH_SERVICE));
        assertThat(view.current().all()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"b:7400, CACHE", "b:7401, NONE"})
    void usesTheCacheFileOnlyIfItSharesAnAddressWithTheClient(String address, Source expected) {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        sendSnapshot(7, "i-1");
        close(former);
        addresses = List.of("c:7400", address);
        assertThat(startView(PAYMENTS.withCache(directory)).current().source()).isEqualTo(expected);
    }

    @Test
    void repeatsAFailedWriteOfTheCacheFile() throws IOException {
        Path blocked = Files.createFile(directory.resolve("cache"));
        startView(PAYMENTS.withCache(blocked));
        sendSnapshot(7, "i-1");
        scheduler.advance(Duration.ofSeconds(3));
        Files.delete(blocked);
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(ids(startView(PAYMENTS.withCache(blocked)).current().all())).containsExactly("i-1");
    }

    @Test
    void retainsCachedInstancesForTheirTtlIfTheirClusterHasLostItsData() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        sendSnapshot(7, "i-1");
        close(former);
        LiveServiceView view = startView(PAYMENTS.withCache(directory));
        streams.last().send(synced(2));
        assertThat(ids(view.current().healthy())).containsExactly("i-1");
        scheduler.advance(TTL);
        assertThat(view.current().healthy()).isEmpty();
    }

    @Test
    void theLastInstanceDoesNotReturnFromTheCacheFileAfterItsRemoval() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        sendSnapshot(7, "i-1");
        streams.last().send(changes(7, 8, false, left("i-1", 8)));
        close(former);

        LiveServiceView view = startView(PAYMENTS.withCache(directory).withFallback("http://10.0.0.1:80"));

        assertThat(view.current().source()).isEqualTo(Source.FALLBACK);
    }

    @Test
    void retainsAnInstanceWithoutATtlForFiveMinutes() {
        LiveServiceView view = startView(PAYMENTS);
        var permanent = snapshot("i-1").toBuilder();
        permanent
                .getSnapshotBuilder()
                .getInstancesBuilder(0)
                .getSpecBuilder()
                .getLeaseBuilder()
                .setNoTtl(true);
        streams.last().send(permanent.build());
        streams.last().send(synced(7));
        streams.last().send(synced("another", 9, NO_SUCH_SERVICE));

        scheduler.advance(Duration.ofSeconds(299));
        assertThat(ids(view.current().healthy())).containsExactly("i-1");
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(view.current().all()).isEmpty();
    }

    @Test
    void retainedInstancesAreNotSaved() {
        LiveServiceView former = startView(PAYMENTS.withCache(directory));
        sendSnapshot(7, "i-1");
        streams.last().send(synced("another", 9, NO_SUCH_SERVICE));
        assertThat(former.current().source()).isEqualTo(Source.KEPT);
        close(former);

        assertThat(startView(PAYMENTS.withCache(directory)).current().all()).isEmpty();
    }

    @Test
    void savesOncePerSecondAndOnClose() {
        LiveServiceView view = startView(PAYMENTS.withCache(directory));
        sendSnapshot(0, "i-0");
        for (int i = 1; i <= 50; i++) {
            streams.last().send(changes(i - 1, i, false, joined("i-" + i, i)));
        }
        ViewCacheFile file = new ViewCacheFile(directory, PAYMENTS, ClusterChoice.DEFAULT, addresses);
        assertThat(file.load())
                .hasValueSatisfying(saved -> assertThat(saved.revision()).isZero());
        scheduler.advance(Duration.ofNanos(ViewCacheWriter.MIN_INTERVAL_NANOS));
        assertThat(file.load())
                .hasValueSatisfying(saved -> assertThat(saved.revision()).isEqualTo(50));
        streams.last().send(changes(50, 51, false, joined("i-51", 51)));
        close(view);
        assertThat(file.load())
                .hasValueSatisfying(saved -> assertThat(saved.revision()).isEqualTo(51));
    }

    @Test
    void usesFallbackAddressesUntilTheRegistryResponds() {
        LiveServiceView view = startView(PAYMENTS.withFallback("http://10.0.0.1:80", "http://10.0.0.2:80"));
        assertThat(view.current().source()).isEqualTo(Source.FALLBACK);
        assertThat(view.current().healthy())
                .extracting(each -> each.primaryEndpoint().orElseThrow().uri())
                .containsExactly("http://10.0.0.1:80", "http://10.0.0.2:80");
        streams.last().send(synced("cluster", 3, NO_SUCH_SERVICE));
        assertThat(view.current().all()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "EFFECTIVE_STATUS_LAPSED, EFFECTIVE_STATUS_LAPSED, ALL_LAPSED",
        "EFFECTIVE_STATUS_LAPSED, EFFECTIVE_STATUS_DRAINING, ALL_DRAINING",
        "EFFECTIVE_STATUS_OUT_OF_SERVICE, EFFECTIVE_STATUS_DRAINING, ALL_DRAINING",
        "EFFECTIVE_STATUS_DOWN, EFFECTIVE_STATUS_DRAINING, FILTERED_OUT",
    })
    void reportsWhyNoInstanceIsHealthy(EffectiveStatus one, EffectiveStatus other, EmptyReason why) {
        LiveServiceView view = startView(PAYMENTS);
        streams.last().send(snapshot(instance("i-1", one), instance("i-2", other)));
        streams.last().send(synced(7));
        assertThat(view.current().healthy()).isEmpty();
        assertThat(view.current().all()).hasSize(2);
        assertThat(view.current().whyNoneHealthy()).contains(why);
    }

    @Test
    void lateListenerFirstReceivesTheFullSnapshot() {
        LiveServiceView view = startView(PAYMENTS);
        sendSnapshot(7, "i-1", "i-2");
        MirroringListener late = new MirroringListener();
        view.addListener(late, Runnable::run);
        scheduler.drain();
        assertThat(late.instances).isEqualTo(byKey(view.current()));
        streams.last().send(changes(7, 8, false, left("i-1", 8)));
        assertThat(late.instances).isEqualTo(byKey(view.current()));
        view.removeListener(late);
        scheduler.drain();
        streams.last().send(changes(8, 9, false, left("i-2", 9)));
        assertThat(late.instances).hasSize(1);
    }

    @Test
    void rejectingExecutorDoesNotAffectOtherListeners() {
        LiveServiceView view = startView(PAYMENTS);
        MirroringListener other = new MirroringListener();
        view.addListener(new MirroringListener(), task -> {
            throw new RejectedExecutionException("shut down");
        });
        view.addListener(other, Runnable::run);
        scheduler.drain();
        sendSnapshot(7, "i-1");
        assertThat(view.current().all()).hasSize(1);
        assertThat(other.instances).isEqualTo(byKey(view.current()));
    }

    /** For any sequence of watch responses, a listener that applies the events has the same instances as the view. */
    @Test
    void theEventsLeadFromEachSnapshotToTheNext() {
        for (long seed = ClientTestSeeds.seed(); seed < ClientTestSeeds.seed() + 50; seed++) {
            Random random = new Random(seed);
            LiveServiceView view = startView(PAYMENTS);
            MirroringListener mirror = new MirroringListener();
            view.addListener(mirror, Runnable::run);
            scheduler.drain();
            long revision = 0;
            String cluster = "cluster";
            for (int i = 0; i < 200; i++) {
                switch (random.nextInt(4)) {
                    case 0 -> {
                        cluster = random.nextInt(4) == 0 ? "another" : "cluster";
                        revision = random.nextInt(4) == 0 ? random.nextInt(10) : revision + random.nextInt(3);
                        for (int n = random.nextInt(3); n > 0; n--) {
                            streams.last().send(snapshot("i-" + random.nextInt(6)));
                        }
                        streams.last()
                                .send(synced(cluster, revision, random.nextBoolean() ? UNEXPLAINED : NO_SUCH_SERVICE));
                    }
                    case 1 -> scheduler.advance(Duration.ofSeconds(random.nextInt(10)));
                    default -> {
                        String id = "i-" + random.nextInt(6);
                        boolean there = view.watch().current().all().stream()
                                .anyMatch(each -> each.key().instanceId().equals(id));
                        if (view.watch().current().revision() == 0) {
                            continue; // a stream never starts with changes
                        }
                        streams.last()
                                .send(changes(
                                        revision,
                                        revision + 1,
                                        false,
                                        there ? left(id, revision + 1) : joined(id, revision + 1)));
                        revision++;
                    }
                }
                assertThat(mirror.instances).as("seed %s, step %s", seed, i).isEqualTo(byKey(view.current()));
                assertThat(byKey(view.current()))
                        .containsAllEntriesOf(view.watch().current().instances());
            }
            close(view);
        }
    }

    private LiveServiceView startView(ViewQuery query) {
        WatchDependencies watches = new WatchDependencies(
                scheduler,
                streams,
                new NodeSelector(List.of("a", "b", "c"), new Random(ClientTestSeeds.seed())),
                new Backoff(Duration.ofMillis(200), MAX_BACKOFF, new SplittableRandom(ClientTestSeeds.seed())),
                () -> wallClock,
                ended -> {},
                () -> 0,
                () -> {},
                ConnectionGate.OPEN);
        LiveServiceView view = new LiveServiceView(
                query,
                ClusterChoice.DEFAULT,
                new LiveServiceView.Environment(
                        scheduler,
                        () -> watches,
                        new ListenerNotifier(Runnable::run, Runnable::run),
                        () -> wallClock,
                        addresses));
        view.addListener(
                new ViewListener() {
                    @Override
                    public void changed(ViewChange change) {
                        observed.add(change);
                    }
                },
                null);
        view.start();
        scheduler.drain();
        return view;
    }

    private void close(LiveServiceView view) {
        var closed = view.close();
        scheduler.drain();
        assertThat(closed).isCompleted();
    }

    private void sendSnapshot(long revision, String... ids) {
        streams.last().send(snapshot(ids));
        streams.last().send(synced(revision));
    }

    private static List<String> ids(List<Instance> instances) {
        return instances.stream().map(instance -> instance.key().instanceId()).toList();
    }

    private static Map<InstanceKey, Instance> byKey(ServiceSnapshot snapshot) {
        Map<InstanceKey, Instance> byKey = new TreeMap<>();
        snapshot.all().forEach(instance -> byKey.put(instance.key(), instance));
        return byKey;
    }

    /** A listener that maintains its own copy of the instances from the change events. */
    private static final class MirroringListener implements ViewListener {
        private final Map<InstanceKey, Instance> instances = new TreeMap<>();

        @Override
        public void changed(ViewChange change) {
            for (InstanceEvent event : change.events()) {
                Instance after = event.instance();
                Instance before = after == null ? instances.remove(event.key()) : instances.put(event.key(), after);
                assertThat(before == null).isEqualTo(event.kind() == InstanceEvent.Kind.JOINED);
            }
        }
    }
}
