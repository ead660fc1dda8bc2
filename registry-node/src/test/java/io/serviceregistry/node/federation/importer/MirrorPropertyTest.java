package io.serviceregistry.node.federation.importer;

import static io.serviceregistry.node.federation.importer.MirrorFixture.NAMESPACE;
import static io.serviceregistry.node.federation.importer.MirrorFixture.encoded;
import static io.serviceregistry.node.federation.importer.MirrorFixture.position;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.watch.WatchBatchLimits;
import io.serviceregistry.node.watch.WatchFilter;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchLimits;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.node.watch.WatchSink;
import io.serviceregistry.node.watch.WatchStartPoint;
import io.serviceregistry.node.watch.WatchSubscription;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Connects a mirror to a real state machine and watch hub, with random changes, delays and disconnects. */
class MirrorPropertyTest {
    private static final int STEPS = 120;
    private static final int FIXED_SEEDS = 15;

    @Test
    void aMirrorEqualsItsRemoteAtEachRevisionThatItReaches() {
        Map<String, Integer> seen = new HashMap<>();
        SeededProperty.check(
                MirrorPropertyTest.class,
                FIXED_SEEDS,
                seed -> new Run(seed, seed <= FIXED_SEEDS ? seen : new HashMap<>()).run());
        if (System.getProperty("seed") == null) {
            assertThat(seen).containsKeys("coalesced", "continues", "resync", "held", "wide override", "cancelled");
        }
    }

    private static final class Run implements WatchSink, ChangeSubscriber {
        private final SplittableRandom random;
        private final Map<String, Integer> seen;
        private final StateMachineDriver remote = StateMachineDriver.started();
        private final MirrorFixture local = new MirrorFixture();
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final Queue<WatchResponse> wire = new ArrayDeque<>();
        private final WatchHub hub = new WatchHub(
                new WatchLimits(20, 1 << 20, 10, new WatchBatchLimits(6, 4, 4_000)),
                this::remoteView,
                tasks::add,
                tasks::add);
        private final Map<Long, CatalogView> history = new HashMap<>();

        /** The instances according to the mirror's feed. */
        private final SortedMap<InstanceKey, InstanceView> fed = new TreeMap<>();

        /** The revisions from which the feed would let a watch resume, with the instances that it assumes for each. */
        private final Map<Long, List<Instance>> resumable = new TreeMap<>();

        private WatchSubscription watch;
        private long fedRevision;
        private long mirrorRevision;

        Run(long seed, Map<String, Integer> seen) {
            this.random = new SplittableRandom(seed);
            this.seen = seen;
        }

        void run() {
            history.put(remote.revision(), remoteView());
            local.mirror.feed().subscribe(this, Runnable::run);
            connect();
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(13)) {
                    case 0 -> connect();
                    case 1 -> hub.tick();
                    case 2, 3, 4 -> deliver(random.nextInt(12));
                    case 5 -> random.ints(random.nextInt(40)).forEach(unused -> changeRemote());
                    case 6 -> addAndRemoveWhileTheMirrorIsSlow();
                    default -> changeRemote();
                }
            }
            connect();
            deliver(Integer.MAX_VALUE);
            assertThat(encoded(local.current().view())).isEqualTo(encoded(remoteView()));
        }

        private void addAndRemoveWhileTheMirrorIsSlow() {
            deliver(Integer.MAX_VALUE);
            for (int i = 0; i < 5; i++) {
                apply(Fixtures.register("a/brief"));
                apply(Fixtures.deregister("a/brief", 0));
            }
            deliver(Integer.MAX_VALUE);
            for (int i = random.nextInt(10); i > 0; i--) {
                hub.tick();
                runTasks();
            }
        }

        private void changeRemote() {
            String service = random.nextBoolean() ? "a" : "b";
            String path = service + "/i-" + random.nextInt(10);
            String zone = "zone-" + random.nextInt(2);
            switch (random.nextInt(20)) {
                case 0, 1 -> apply(Fixtures.deregister(path, 0));
                case 2 -> apply(override(OverrideScope.of(Fixtures.service(service))));
                case 3 -> apply(override(Fixtures.zone(zone)));
                case 4 -> apply(override(OverrideScope.of(Fixtures.key(path))));
                case 5 -> apply(Fixtures.report(path, "disk", CheckStatus.values()[random.nextInt(3)], "output"));
                case 6 -> {
                    remote.advance(random.nextInt(4) * 1_000L);
                    remote.expireAll();
                    publish();
                    remote.endDue();
                    publish();
                }
                case 7, 8 ->
                    apply(Fixtures.register(Fixtures.spec(path).toBuilder()
                            .key(InstanceKey.of("other", service, "i"))
                            .ttlMillis(InstanceSpec.NO_TTL)
                            .build()));
                default ->
                    apply(Fixtures.register(Fixtures.spec(path, 2_000, 3_000).toBuilder()
                            .zone(zone)
                            .checks(
                                    random.nextBoolean()
                                            ? List.of()
                                            : List.of(Fixtures.probed(
                                                    "http", CheckStatus.PASSING, Fixtures.probe("/"), 0)))
                            .build()));
            }
        }

        private SetOverride override(OverrideScope scope) {
            return new SetOverride(
                    scope,
                    random.nextBoolean() ? DeclaredInstanceStatus.DRAINING : DeclaredInstanceStatus.DOWN,
                    "reason",
                    "owner",
                    2_000);
        }

        private void apply(Command command) {
            remote.apply(command);
            publish();
        }

        private void publish() {
            if (history.putIfAbsent(remote.revision(), remoteView()) == null) {
                hub.onChanges(
                        List.of(new ChangeSet(remote.revision(), remote.timeMillis(), remote.lastChanges())),
                        remoteView());
                runTasks();
            }
        }

        private void connect() {
            if (watch != null) {
                watch.cancel();
            }
            runTasks();
            wire.clear();
            WatchRequest request = local.applier.start(position(1, remote.revision()), "token");
            Optional<WatchStartPoint.Resume> resume = Optional.of(request)
                    .filter(WatchRequest::hasResume)
                    .map(it -> new WatchStartPoint.Resume(it.getResume().getRevision(), true));
            watch = hub.watch(
                    new WatchStartPoint(remoteView(), resume, newest -> Optional.empty()),
                    new WatchFilter(NAMESPACE, new TreeSet<>(), instance -> true),
                    this);
        }

        private void deliver(int messages) {
            for (int i = 0; i < messages; i++) {
                watch.wake();
                runTasks();
                if (wire.isEmpty()) {
                    return;
                }
                local.applier.apply(wire.remove());
                local.mirror.current().ifPresent(now -> verify(now.view()));
            }
        }

        private void verify(CatalogView mirror) {
            long revision = mirror.image().revision();
            assertThat(revision).isGreaterThanOrEqualTo(mirrorRevision);
            mirrorRevision = revision;
            CatalogView expected = history.get(revision);
            List<Instance> instances = encoded(mirror);
            assertThat(instances).isEqualTo(encoded(expected));
            assertThat(List.copyOf(fed.values()))
                    .isEqualTo(mirror.instances(NAMESPACE).toList());
            advanceFeedTo(revision);
            resumable.forEach((at, assumed) ->
                    assertThat(assumed).as("a watch that resumes from %d", at).isEqualTo(encoded(history.get(at))));
            resumable.clear();
            assertThat(mirror.size()).isEqualTo(instances.size());
            mirror.image().services().forEach((name, service) -> {
                var original = expected.findService(name).orElseThrow();
                assertThat(service.lapsed()).isEqualTo(original.lapsed());
                assertThat(service.modifiedRevision()).isLessThanOrEqualTo(revision);
            });
            count("held", instances.stream().anyMatch(Instance::getHeld));
            count(
                    "wide override",
                    instances.stream().anyMatch(it -> it.getOverride().hasZone()));
        }

        @Override
        public void onChanges(List<ChangeSet> sets, CatalogView view) {
            for (ChangeSet set : sets) {
                List<CoalescedRevisions> ranges = set.events(CoalescedRevisions.class);
                advanceFeedTo(
                        ranges.isEmpty() ? set.revision() - 1 : ranges.get(0).fromRevision());
                if (set.changes().isEmpty() && fedRevision > 0) {
                    assertThat(LongStream.range(fedRevision, set.revision()))
                            .as("a range without changes causes no needless snapshots")
                            .anyMatch(at -> !encoded(history.get(at)).equals(fedInstances()));
                    count("cancelled", true);
                }
                fedRevision = set.revision();
                for (InstanceChange change : set.changes()) {
                    assertThat(change.before()).isEqualTo(fed.get(change.key()));
                    fed.compute(change.key(), (key, before) -> change.after());
                }
                assertThat(fedInstances()).isEqualTo(encoded(history.get(set.revision())));
                count(
                        "coalesced",
                        !set.changes().isEmpty()
                                && !set.events(CoalescedRevisions.class).isEmpty());
            }
        }

        @Override
        public void onReset(CatalogView view) {
            assertThat(local.applier.isFollowing())
                    .as("only a snapshot resets the feed")
                    .isFalse();
            fed.clear();
            fedRevision = view.image().revision();
            view.instances(NAMESPACE).forEach(each -> fed.put(each.instance().key(), each));
        }

        private void advanceFeedTo(long revision) {
            while (fedRevision < revision) {
                resumable.put(++fedRevision, fedInstances());
            }
        }

        private List<Instance> fedInstances() {
            return fed.values().stream().map(InstanceProtoMapper::withoutLease).toList();
        }

        @Override
        public boolean isReady() {
            return wire.size() < 2;
        }

        @Override
        public void send(WatchMessage message) {
            if (message instanceof WatchMessage.Snapshot part) {
                wire.add(MirrorFixture.snapshot(part.instances()));
            } else if (message instanceof WatchMessage.Synced synced) {
                wire.add(MirrorFixture.synced(position(1, synced.view().image().revision())));
            } else if (message instanceof WatchMessage.Bookmark bookmark) {
                wire.add(MirrorFixture.bookmark(bookmark.fromRevision(), position(1, bookmark.revision())));
            } else if (message instanceof WatchMessage.Changes changes) {
                count("continues", changes.continues());
                wire.add(MirrorFixture.changes(changes));
            } else {
                count("resync", true);
                wire.add(MirrorFixture.resync());
            }
        }

        /** The watch was too slow. The mirror stays behind until the next connection. */
        @Override
        public void end(RuntimeException cause) {}

        private void count(String situation, boolean occurred) {
            if (occurred) {
                seen.merge(situation, 1, Integer::sum);
            }
        }

        private void runTasks() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        private CatalogView remoteView() {
            return new CatalogView(remote.image());
        }
    }
}
