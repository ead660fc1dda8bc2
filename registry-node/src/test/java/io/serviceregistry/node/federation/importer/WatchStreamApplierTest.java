package io.serviceregistry.node.federation.importer;

import static io.serviceregistry.node.federation.importer.MirrorFixture.bookmark;
import static io.serviceregistry.node.federation.importer.MirrorFixture.instance;
import static io.serviceregistry.node.federation.importer.MirrorFixture.position;
import static io.serviceregistry.node.federation.importer.MirrorFixture.resync;
import static io.serviceregistry.node.federation.importer.MirrorFixture.snapshot;
import static io.serviceregistry.node.federation.importer.MirrorFixture.synced;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.DataLossRetention;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.ChangeSubscriber;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.watch.WatchEvent;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WatchStreamApplierTest {
    private final MirrorFixture local = new MirrorFixture();
    private final WatchStreamApplier applier = local.applier;

    @Test
    void theAgeCountsFromTheStartOfAReadOnceTheMirrorHasItsRevision() {
        local.load(position(1, 5), "token", List.of(instance("a")));
        applier.apply(bookmark(position(1, 5)));
        local.clock.advance(Duration.ofSeconds(29));
        applier.onRead(local.clock.monotonicNanos(), 9);
        local.clock.advance(Duration.ofSeconds(2));
        applier.apply(bookmark(5, position(1, 8)));
        assertThat(local.current().ageMillis()).hasValue(31_000);
        assertThat(local.current().stale()).isTrue();

        applier.apply(bookmark(8, position(1, 9)));

        assertThat(local.current().ageMillis()).hasValue(2_000);
        assertThat(local.current().stale()).isFalse();
        assertThat(local.current().view().image().revision()).isEqualTo(9);
        assertThat(local.current().changedRevision()).isEqualTo(5);
    }

    @Test
    void skippedRevisionsCountAsCoalescedUnlessTheRemoteReportsThemAsUnchanged() {
        local.load(position(1, 5), "token", List.of());
        FeedRecorder feed = new FeedRecorder();

        applier.apply(bookmark(5, position(1, 5_000)));
        applier.apply(bookmark(5_010, position(1, 5_020)));
        applier.apply(bookmark(position(1, 5_030)));
        applier.apply(joined(5_031, false, instance("a")));
        applier.apply(joined(5_041, false, instance("b")));

        assertThat(feed.coalesced).containsExactly("5000-5010", "5020-5030", "5031-5040");
    }

    @Test
    void theAgeOfASnapshotAppliesOnlyAfterTheFeedWasReset() {
        local.load(position(1, 5), "token", List.of(instance("a")));
        FeedRecorder feed = new FeedRecorder();
        local.clock.advance(Duration.ofMinutes(1));

        local.load(position(1, 6), "other token", List.of());

        assertThat(feed.agesAtReset).containsExactly(60_000L);
        assertThat(local.current().ageMillis()).hasValue(0);
    }

    @Test
    void anotherTokenNeedsASnapshotWhichRemovesServicesAtOnce() {
        local.load(position(1, 5), "wide", List.of(instance("a"), instance("b")));
        assertThat(applier.start(position(1, 5), "wide").hasResume()).isTrue();
        assertThat(applier.start(position(1, 5), "narrow").hasResume()).isFalse();

        local.load(position(1, 5), "narrow", List.of(instance("a")));

        assertThat(local.ids()).containsExactly("a");
        assertThat(local.current().firstResumableRevision()).isEqualTo(6);
    }

    @Test
    void instancesThatARemoteHasLostStayForTheirTtl() {
        InstanceView withoutTtl = instance(Fixtures.spec("orders/c", InstanceSpec.NO_TTL, 0));
        RemotePosition renamed = new RemotePosition("west-r1", 1, 60, 0);
        for (RemotePosition afterLoss : List.of(position(2, 60), position(1, 2), renamed)) {
            MirrorFixture mirror = new MirrorFixture();
            mirror.load(position(1, 50), "token", List.of(instance("a"), instance("b"), withoutTtl));

            mirror.load(afterLoss, "token", List.of());
            mirror.applier.apply(joined(afterLoss.revision() + 1, false, instance("a")));
            assertThat(idsAfter(mirror, Duration.ofMillis(Fixtures.TTL_MILLIS - 1)))
                    .containsExactly("a", "b", "c");
            assertThat(idsAfter(mirror, Duration.ofMillis(1))).containsExactly("a", "c");
            assertThat(mirror.current().firstResumableRevision()).isEqualTo(Long.MAX_VALUE);
            assertThat(idsAfter(mirror, DataLossRetention.WITHOUT_TTL)).containsExactly("a");
            assertThat(mirror.current().firstResumableRevision()).isEqualTo(afterLoss.revision() + 2);
        }
    }

    @Test
    void aRetainedInstanceLosesItsExclusiveTag() {
        local.load(position(1, 50), "token", List.of(holder("orders/a")));

        local.load(position(2, 1), "token", List.of(holder("orders/b")));

        assertThat(local.current().view().instancesOf(Fixtures.service("orders")))
                .extracting(view -> view.instance().spec().heldTags())
                .containsExactly(List.of(), List.of("primary"));
    }

    private static InstanceView holder(String path) {
        return instance(Fixtures.claiming(path, "primary").withAssignedTags(claim -> true, tag -> false));
    }

    @Test
    void aSecondSnapshotNeitherEndsNorExtendsTheRetention() {
        local.load(position(1, 50), "token", List.of(instance("a")));
        local.load(position(2, 1), "token", List.of());
        local.clock.advance(Duration.ofMillis(Fixtures.TTL_MILLIS - 1));

        local.load(position(2, 3), "other token", List.of());

        assertThat(local.ids()).containsExactly("a");
        assertThat(idsAfter(local, Duration.ofMillis(1))).isEmpty();
    }

    @Test
    void aBootstrapIdThatAnUpgradeAddsIsNoDataLoss() {
        local.load(position(0, 5), "token", List.of(instance("a")));

        assertThat(applier.start(position(7, 6), "token").hasResume()).isTrue();
        applier.apply(bookmark(position(7, 6)));

        assertThat(local.current().view().bootstrapId()).isEqualTo(7);
    }

    @Test
    void changesThatContradictTheMirrorLeadToASnapshot() {
        local.load(position(0, 5), "token", List.of(instance("a")));

        assertThatThrownBy(() -> applier.apply(joined(6, false, instance("a")))).hasMessageContaining("do not match");

        assertThat(applier.start(position(0, 6), "token").hasResume()).isFalse();
    }

    @Test
    void aSnapshotFromANodeThatLagsIsRejected() {
        local.load(position(1, 5), "token", List.of(instance("a")));
        applier.apply(resync());

        assertThatThrownBy(() -> applier.apply(synced(position(1, 4)))).hasMessageContaining("behind the mirror");

        assertThat(local.ids()).containsExactly("a");
    }

    @Test
    void anEndlessSnapshotEndsAtTheLimitAndFreesItsQuota() {
        MirrorQuota quota = new MirrorQuota(5, 1 << 20);
        MirrorFixture first = new MirrorFixture(quota);
        first.load(position(1, 5), "token", instances(2));
        first.applier.apply(resync());

        assertThatThrownBy(() -> first.applier.apply(snapshot(instances(6))))
                .hasMessageContaining("raise federation.max-instances");
        first.applier.stop();

        assertThat(first.ids()).hasSize(2);
        new MirrorFixture(quota).load(position(1, 5), "token", instances(3));
        assertThatThrownBy(() -> new MirrorFixture(quota).load(position(1, 5), "token", instances(1)))
                .hasMessageContaining("limit of 5 instances for all remotes");
    }

    @Test
    void largeInstancesReachTheByteLimitOfTheirRemote() {
        MirrorFixture mirror = new MirrorFixture(new MirrorQuota(1_000, 1 << 30));
        mirror.share.setRemoteLimit(200);
        List<InstanceView> large = instances(200).stream()
                .map(each -> instance(each.instance().spec().withMetadata(Fixtures.metadata("k", "v".repeat(8_000)))))
                .toList();

        assertThatThrownBy(() -> mirror.load(position(1, 5), "token", large))
                .hasMessageContaining("bytes for this remote");

        assertThat(mirror.mirror.current()).isEmpty();
    }

    @Test
    void anEndlessBatchEndsAtTheByteLimit() {
        local.load(position(1, 5), "token", List.of(instance("a")));
        InstanceView same = instance("a");

        assertThatThrownBy(() -> {
                    for (long revision = 6; revision < 10_000; revision++) {
                        WatchEvent event = new WatchEvent(
                                WatchEvent.Kind.CHANGED,
                                revision,
                                same.instance().key(),
                                same,
                                null,
                                ChangeReason.UPDATED);
                        applier.apply(MirrorFixture.changes(
                                new WatchMessage.Changes(5, 10_000, false, true, List.of(event))));
                    }
                })
                .hasMessageContaining("raise federation.max-size");

        assertThat(local.current().view().image().revision()).isEqualTo(5);
    }

    @Test
    void messagesOutOfOrderAreRejected() {
        List<List<WatchResponse>> streams = List.of(
                List.of(snapshot(instances(1))),
                List.of(synced(position(1, 6))),
                List.of(joined(5, false, instance("b"))),
                List.of(bookmark(position(2, 6))),
                List.of(bookmark(7, position(1, 6))),
                List.of(resync(), bookmark(position(1, 6))),
                List.of(resync(), joined(6, false, instance("b"))),
                List.of(resync(), snapshot(instances(1)), snapshot(instances(1))),
                List.of(joined(6, true, instance("b")), bookmark(position(1, 6))),
                List.of(joined(6, true, instance("b")), joined(7, false, instance("c"))));
        for (List<WatchResponse> stream : streams) {
            MirrorFixture mirror = new MirrorFixture();
            mirror.load(position(1, 5), "token", List.of(instance("a")));

            assertThatThrownBy(() -> stream.forEach(mirror.applier::apply)).hasMessageContaining("invalid response");

            assertThat(mirror.ids()).containsExactly("a");
        }
    }

    @Test
    void invalidFieldsAreRejectedWithoutQuotingThem() {
        String text = "evil\r\nX: y";
        List<Consumer<Instance.Builder>> faults = List.of(
                it -> it.getSpecBuilder().getKeyBuilder().setService(text),
                it -> it.getSpecBuilder().getKeyBuilder().setInstanceId(text),
                it -> it.getSpecBuilder().getKeyBuilder().setNamespace("evil"),
                it -> it.getSpecBuilder().addTags(text),
                it -> it.getSpecBuilder().setZone(text),
                it -> it.getSpecBuilder().putMetadata(text, ""),
                it -> it.getSpecBuilder().addEndpointsBuilder().setUri(text),
                it -> it.getSpecBuilder().addChecksBuilder().setName(text).setStatusValue(1),
                it -> it.getSpecBuilder().setWeight(-1),
                it -> it.getOverrideBuilder().setStatus(EffectiveStatus.EFFECTIVE_STATUS_UP),
                it -> it.setModifiedRevision(-1),
                it -> it.setStatus(EffectiveStatus.EFFECTIVE_STATUS_DOWN),
                Instance.Builder::clearSpec);
        for (Consumer<Instance.Builder> fault : faults) {
            WatchResponse.Builder part = snapshot(instances(1)).toBuilder();
            fault.accept(part.getSnapshotBuilder().getInstancesBuilder(0));
            applier.start(position(1, 5), "token");

            assertThatThrownBy(() -> applier.apply(part.build()))
                    .isInstanceOf(MirrorImportException.class)
                    .hasMessageNotContaining("evil");
        }
        assertThatThrownBy(() -> applier.apply(synced(new RemotePosition(text, 1, 5, 0))))
                .hasMessageContaining("cluster_id");
    }

    @Test
    void probesThatWereAddedOneByOneMayExceedTheLimitOfARegistration() {
        InstanceSpec spec = Fixtures.spec("orders/a")
                .withChecks(IntStream.range(0, 16)
                        .mapToObj(i ->
                                Fixtures.probed("c" + i, CheckStatus.PASSING, Fixtures.probe("/" + "p".repeat(900)), 0))
                        .toList());

        local.load(position(1, 5), "token", List.of(instance(spec)));

        assertThat(MirrorFixture.encoded(local.current().view()))
                .isEqualTo(snapshot(List.of(instance(spec))).getSnapshot().getInstancesList());
    }

    private final class FeedRecorder implements ChangeSubscriber {
        final List<String> coalesced = new ArrayList<>();
        final List<Long> agesAtReset = new ArrayList<>();

        FeedRecorder() {
            local.mirror.feed().subscribe(this, Runnable::run);
        }

        @Override
        public void onChanges(List<ChangeSet> sets, CatalogView view) {
            for (ChangeSet set : sets) {
                set.events(CoalescedRevisions.class)
                        .forEach(range -> coalesced.add(range.fromRevision() + "-" + set.revision()));
            }
        }

        @Override
        public void onReset(CatalogView view) {
            agesAtReset.add(local.current().ageMillis().orElseThrow());
        }
    }

    private static List<InstanceView> instances(int count) {
        return IntStream.range(0, count).mapToObj(i -> instance("i" + i)).toList();
    }

    private static List<String> idsAfter(MirrorFixture mirror, Duration time) {
        mirror.clock.advance(time);
        mirror.writer.removeExpiredRetained();
        return mirror.ids();
    }

    private static WatchResponse joined(long revision, boolean continues, InstanceView instance) {
        WatchEvent event = new WatchEvent(
                WatchEvent.Kind.JOINED, revision, instance.instance().key(), instance, null, ChangeReason.REGISTERED);
        return MirrorFixture.changes(
                new WatchMessage.Changes(revision - 1, revision, false, continues, List.of(event)));
    }
}
