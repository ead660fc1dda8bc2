package io.serviceregistry.node.protocol.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.net.listener.FrozenClient;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.EmptyReason;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.ReportedStatus;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.ResyncReason;
import io.serviceregistry.proto.v1.UpdateRequest;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchSynced;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests watches over real sockets. {@code WatchSimulation} tests the watch guarantees under arbitrary event orders. */
class GrpcWatchTest {
    private static final WatchRequest PAYMENTS =
            WatchRequest.newBuilder().addServices("payments").build();
    private static final String PADDING = "x".repeat(8_000);

    private GrpcApiFixture fixture;

    @BeforeEach
    void open() throws Exception {
        fixture = GrpcApiFixture.open();
    }

    @AfterEach
    void close() throws Exception {
        fixture.close();
    }

    @Test
    void sendsASnapshotAndThenEveryChange() throws Exception {
        register("i-1");
        TestWatchClient caller = TestWatchClient.watch(fixture, PAYMENTS);

        assertThat(caller.next().getSnapshot().getInstancesList()).containsExactly(withoutLease(instance("i-1")));
        WatchSynced synced = caller.next().getSynced();
        assertThat(synced.getHeader().getClusterId()).isEqualTo("local");
        assertThat(synced.getHeader().getRevision()).isEqualTo(revision());
        assertThat(synced.getServices(0).getTotal()).isEqualTo(1);
        assertThat(synced.getReconnectSpreadMillis()).isEqualTo(100);

        register("i-2");
        WatchEvent joined = onlyEvent(caller.next());
        assertThat(joined.getKind()).isEqualTo(WatchEventKind.WATCH_EVENT_KIND_JOINED);
        assertThat(joined.getInstance()).isEqualTo(withoutLease(instance("i-2")));
        assertThat(joined.getKey()).isEqualTo(key("i-2"));
        assertThat(joined.getRevision()).isEqualTo(revision());
        assertThat(joined.getReason()).isEqualTo(ChangeReason.CHANGE_REASON_REGISTERED);
        assertThat(joined.getPreviousStatus()).isEqualTo(EffectiveStatus.EFFECTIVE_STATUS_UNSPECIFIED);

        var unused = fixture.registration()
                .deregister(DeregisterRequest.newBuilder().setKey(key("i-1")).build());
        WatchEvent left = onlyEvent(caller.next());
        assertThat(left.getKind()).isEqualTo(WatchEventKind.WATCH_EVENT_KIND_LEFT);
        assertThat(left.getKey()).isEqualTo(key("i-1"));
        assertThat(left.hasInstance()).isFalse();
        assertThat(left.getReason()).isEqualTo(ChangeReason.CHANGE_REASON_DEREGISTERED);
        assertThat(left.getPreviousStatus()).isEqualTo(EffectiveStatus.EFFECTIVE_STATUS_UP);
    }

    @Test
    void reportsWhyAServiceIsEmpty() throws Exception {
        WatchSynced synced = TestWatchClient.watch(fixture, PAYMENTS).next().getSynced();
        assertThat(synced.getServices(0).getService()).isEqualTo("payments");
        assertThat(synced.getServices(0).getEmptyReason()).isEqualTo(EmptyReason.EMPTY_REASON_NO_SUCH_SERVICE);
    }

    @Test
    void reportsAnInstanceThatStopsMatchingAsLeft() throws Exception {
        register("i-1");
        TestWatchClient healthy = TestWatchClient.watch(fixture, PAYMENTS);
        TestWatchClient all = TestWatchClient.watch(
                fixture,
                PAYMENTS.toBuilder()
                        .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                        .build());
        for (TestWatchClient caller : new TestWatchClient[] {healthy, all}) {
            assertThat(caller.next().hasSnapshot()).isTrue();
            assertThat(caller.next().hasSynced()).isTrue();
        }
        report("i-1", ReportedStatus.REPORTED_STATUS_DOWN);

        WatchEvent left = onlyEvent(healthy.next());
        assertThat(left.getKind()).isEqualTo(WatchEventKind.WATCH_EVENT_KIND_LEFT);
        assertThat(left.hasInstance()).isFalse();
        assertThat(left.getReason()).isEqualTo(ChangeReason.CHANGE_REASON_UPDATED);
        WatchEvent changed = onlyEvent(all.next());
        assertThat(changed.getKind()).isEqualTo(WatchEventKind.WATCH_EVENT_KIND_CHANGED);
        assertThat(changed.getInstance().getStatus()).isEqualTo(EffectiveStatus.EFFECTIVE_STATUS_DOWN);
        assertThat(changed.getPreviousStatus()).isEqualTo(EffectiveStatus.EFFECTIVE_STATUS_UP);
    }

    @Test
    void omitsInstancesThatDoNotMatchTheSelector() throws Exception {
        register("payments", "i-1", "old");
        TestWatchClient caller = TestWatchClient.watch(
                fixture, PAYMENTS.toBuilder().setSelector("note=new").build());
        WatchSynced synced = caller.next().getSynced();
        assertThat(synced.getServices(0).getTotal()).isEqualTo(1);
        assertThat(synced.getServices(0).getEmptyReason()).isEqualTo(EmptyReason.EMPTY_REASON_FILTERED_OUT);
        register("payments", "i-1", "older");
        register("payments", "i-1", "new");
        assertThat(onlyEvent(caller.next()).getKind()).isEqualTo(WatchEventKind.WATCH_EVENT_KIND_JOINED);
        register("payments", "i-1", "old");
        assertThat(onlyEvent(caller.next()).getKind()).isEqualTo(WatchEventKind.WATCH_EVENT_KIND_LEFT);
    }

    @Test
    void resumesFromTheGivenRevision() throws Exception {
        register("i-1");
        long broken = revision();
        register("i-2");
        register("i-3");
        WatchChanges changes =
                TestWatchClient.watch(fixture, resume("local", broken)).next().getChanges();
        assertThat(changes.getFromRevision()).isEqualTo(broken);
        assertThat(changes.getToRevision()).isEqualTo(revision());
        assertThat(changes.getEventsList())
                .extracting(event -> event.getKey().getInstanceId())
                .containsExactly("i-2", "i-3");

        WatchResponse upToDate =
                TestWatchClient.watch(fixture, resume("local", revision())).next();
        assertThat(upToDate.getBookmark().getRevision()).isEqualTo(revision());
    }

    @Test
    void rejectsAFutureRevision() {
        register("i-1");
        TestWatchClient caller = TestWatchClient.watch(fixture, resume("local", revision() + 1));
        assertThat(caller.failure()).succeedsWithin(Duration.ofSeconds(20)).satisfies(thrown -> {
            assertThat(Status.fromThrowable(thrown).getCode()).isEqualTo(Status.Code.OUT_OF_RANGE);
            ErrorInfo info = GrpcErrorDetails.info(thrown);
            assertThat(info.getReason()).isEqualTo("REVISION_IN_FUTURE");
            assertThat(info.getMetadataMap()).containsEntry("limit", Long.toString(revision()));
        });
        assertThat(fixture.hub.open()).isZero();
    }

    @Test
    void resyncsForARevisionOfAnotherCluster() throws Exception {
        register("i-1");
        TestWatchClient caller = TestWatchClient.watch(fixture, resume("elsewhere", 1_000_000));
        assertThat(caller.next().getResync().getReason()).isEqualTo(ResyncReason.RESYNC_REASON_OTHER_CLUSTER);
        assertThat(caller.next().getSnapshot().getInstancesCount()).isEqualTo(1);
        assertThat(caller.next().getSynced().getHeader().getRevision()).isEqualTo(revision());
    }

    @Test
    void resyncsForARevisionOlderThanTheHistory() throws Exception {
        register("i-1");
        long old = revision();
        for (int i = 0; i <= GrpcApiFixture.HISTORY_CHANGES; i++) {
            report("i-1", i % 2 == 0 ? ReportedStatus.REPORTED_STATUS_DOWN : ReportedStatus.REPORTED_STATUS_UP);
        }
        TestWatchClient caller = TestWatchClient.watch(fixture, resume("local", old));
        assertThat(caller.next().getResync().getReason()).isEqualTo(ResyncReason.RESYNC_REASON_HISTORY_GONE);
    }

    @Test
    void sendsABookmarkOnAnIdleWatch() throws Exception {
        fixture.ageMillis = OptionalLong.of(321);
        TestWatchClient caller = TestWatchClient.watch(fixture, PAYMENTS);
        assertThat(caller.next().hasSynced()).isTrue();
        register("orders", "o-1", "");
        for (int i = 0; i < 5; i++) {
            fixture.hub.tick();
        }
        WatchResponse bookmark = caller.next();
        assertThat(bookmark.getBookmark().getRevision()).isEqualTo(revision());
        assertThat(bookmark.getBookmark().getHeader().getAgeMillis()).isEqualTo(321);
    }

    @Test
    void limitsTheNumberOfWatches() throws Exception {
        TestWatchClient first = TestWatchClient.watch(fixture, PAYMENTS);
        for (int i = 1; i < GrpcApiFixture.MAX_WATCHES; i++) {
            assertThat(TestWatchClient.watch(fixture, PAYMENTS).next().hasSynced())
                    .isTrue();
        }
        assertThat(first.next().hasSynced()).isTrue();
        assertThat(TestWatchClient.watch(fixture, PAYMENTS).failure())
                .succeedsWithin(Duration.ofSeconds(20))
                .satisfies(thrown -> {
                    assertThat(Status.fromThrowable(thrown).getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                    assertThat(GrpcErrorDetails.info(thrown).getReason()).isEqualTo("TOO_MANY_WATCHES");
                    assertThat(GrpcErrorDetails.info(thrown).getMetadataMap())
                            .containsEntry("limit", Integer.toString(GrpcApiFixture.MAX_WATCHES));
                });
        first.close();
        await().untilAsserted(() -> assertThat(fixture.hub.open()).isLessThan(GrpcApiFixture.MAX_WATCHES));
        assertThat(TestWatchClient.watch(fixture, PAYMENTS).next().hasSynced()).isTrue();
    }

    @Test
    void watchesDoNotDelayShutdown() throws Exception {
        TestWatchClient caller = TestWatchClient.watch(fixture, PAYMENTS);
        assertThat(caller.next().hasSynced()).isTrue();

        await().until(fixture.drainAsync()::isDone);
        assertThat(GrpcErrorDetails.info(caller.failure().join()).getReason()).isEqualTo("STOPPING");
    }

    @Test
    void closesWatchesWhenTheStateDiverges() throws Exception {
        TestWatchClient caller = TestWatchClient.watch(fixture, PAYMENTS);
        assertThat(caller.next().hasSynced()).isTrue();
        WatchOperations.onConsistencyCheck(fixture.hub, Optional.of(new DigestMismatch(7, 1L, 2L)));
        assertThat(caller.failure())
                .succeedsWithin(Duration.ofSeconds(20))
                .satisfies(thrown ->
                        assertThat(GrpcErrorDetails.info(thrown).getReason()).isEqualTo("STATE_DIVERGED"));
        assertThat(TestWatchClient.watch(fixture, PAYMENTS).failure()).succeedsWithin(Duration.ofSeconds(20));
        WatchOperations.onConsistencyCheck(fixture.hub, Optional.empty());
        assertThat(TestWatchClient.watch(fixture, PAYMENTS).next().hasSynced()).isTrue();
    }

    /** The watch hub runs on the writer's thread in this test, so an exception caused by a cancelled watch would fail the registration. */
    @Test
    void clientsMayCancelAtAnyStep() throws Exception {
        register("i-1");
        for (int received = 0; received <= 3; received++) {
            TestWatchClient caller = TestWatchClient.watchWithoutReading(fixture, PAYMENTS);
            caller.read(received);
            register("i-" + received);
            caller.close();
            register("i-" + received);
        }
        await().untilAsserted(() -> assertThat(fixture.hub.open()).isZero());
    }

    @Test
    void cancelsAnUnreadWatchWithoutDelayingOthers() throws Exception {
        TestWatchClient slow = TestWatchClient.watchWithoutReading(fixture, PAYMENTS);
        TestWatchClient quick = TestWatchClient.watch(fixture, PAYMENTS);
        assertThat(quick.next().hasSynced()).isTrue();
        await().untilAsserted(() -> assertThat(fixture.hub.open()).isEqualTo(2));
        // More data than the stream window, the send buffer and the change history can hold together.
        int changes = 3 * GrpcApiFixture.HISTORY_BYTES / PADDING.length();
        for (int i = 0; i < changes; i++) {
            register("payments", "i-1", PADDING);
            assertThat(quick.next().getChanges().getToRevision()).isEqualTo(revision());
        }
        fixture.hub.tick();
        assertThat(fixture.hub.open()).as("watches on the node").isEqualTo(1);
        slow.read(changes);
        assertThat(slow.failure()).succeedsWithin(Duration.ofSeconds(20)).satisfies(thrown -> {
            ErrorInfo info = GrpcErrorDetails.info(thrown);
            assertThat(info.getReason()).isEqualTo("WATCH_TOO_SLOW");
            long resume = Long.parseLong(info.getMetadataOrThrow("resume_revision"));
            assertThat(resume).isBetween(1L, revision() - 1);
        });
    }

    @Test
    void aClientWithAZeroWindowIsSentLittleOfALargeSnapshot() throws Exception {
        for (int i = 0; i < 20; i++) {
            register("payments", "i-" + i, PADDING);
        }
        String watch = DiscoveryServiceGrpc.getWatchMethod().getFullMethodName();
        try (FrozenClient frozen = FrozenClient.ofZeroWindowGrpc(fixture.server.port(), watch, 1)) {
            await().untilAsserted(() -> assertThat(fixture.hub.counts().sent()).isPositive());

            // A watch times out only if it has more data to send.
            await().untilAsserted(() -> {
                IntStream.range(0, 60).forEach(second -> fixture.hub.tick());
                assertThat(fixture.hub.counts().dropped()).isEqualTo(1);
            });

            assertThat(fixture.hub.counts().sent()).as("parts of one instance").isLessThanOrEqualTo(2);
        }
    }

    private static WatchRequest resume(String cluster, long revision) {
        return PAYMENTS.toBuilder()
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .setResume(ResumePoint.newBuilder().setClusterId(cluster).setRevision(revision))
                .build();
    }

    private static WatchEvent onlyEvent(WatchResponse response) {
        assertThat(response.getChanges().getEventsList()).hasSize(1);
        assertThat(response.getChanges().getToRevision())
                .isEqualTo(response.getChanges().getEvents(0).getRevision());
        return response.getChanges().getEvents(0);
    }

    private void register(String id) {
        register("payments", id, "");
    }

    private void register(String service, String id, String note) {
        var unused = fixture.registration()
                .register(RegisterRequest.newBuilder()
                        .setInstance(InstanceSpec.newBuilder()
                                .setKey(key(id).toBuilder().setService(service))
                                .putMetadata("note", note))
                        .build());
    }

    private void report(String id, ReportedStatus status) {
        var unused = fixture.registration()
                .update(UpdateRequest.newBuilder()
                        .setKey(key(id))
                        .setStatus(status)
                        .build());
    }

    private Instance instance(String id) {
        return fixture.discovery()
                .getInstance(GetInstanceRequest.newBuilder().setKey(key(id)).build())
                .getInstance();
    }

    private static Instance withoutLease(Instance instance) {
        return instance.toBuilder().clearLeaseRemainingMillis().clearRenewals().build();
    }

    private static InstanceKey key(String id) {
        return InstanceKey.newBuilder()
                .setNamespace("default")
                .setService("payments")
                .setInstanceId(id)
                .build();
    }

    private long revision() {
        return fixture.log.views().current().image().revision();
    }
}
