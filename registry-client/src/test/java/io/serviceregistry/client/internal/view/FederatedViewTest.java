package io.serviceregistry.client.internal.view;

import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.RegistryTimeTracker;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.watch.WatchDependencies;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestInstances;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ResyncReason;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchResync;
import io.serviceregistry.proto.v1.WatchSynced;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests views of remote clusters and views with failover, with fake nodes in virtual time. */
class FederatedViewTest {

    private static final ViewQuery PAYMENTS = ViewQuery.of("default/payments");

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeWatchStreams streams = new FakeWatchStreams();
    private final NodeSelector nodes = new NodeSelector(List.of("a", "b"), new Random(ClientTestSeeds.seed()));

    @Test
    void aFailoverReplacesTheInstancesAndTheirAge() {
        LiveServiceView view = open(PAYMENTS, ClusterChoice.failover(1));
        sync(header("east", 90, 0), "e-1");
        announceFailover();
        sync(header("west", 7, 40_000).setStale(true), "w-1");
        assertThat(ids(view)).containsExactly("w-1");
        assertThat(view.current().cluster()).isEqualTo("west");
        assertThat(view.current().revision()).isEqualTo(7);
        assertThat(view.age()).contains(Duration.ofSeconds(40));
        assertThat(view.watch().isStale()).isTrue();
    }

    @Test
    void aWipedLocalClusterStillDoesNotEmptyAViewWithFailover() {
        LiveServiceView view = open(PAYMENTS, ClusterChoice.failover(1));
        sync(header("east", 90, 0), "e-1");
        announceFailover();
        sync(header("east", 1, 0).setFoundingId(6));
        assertThat(view.current().source()).isEqualTo(ServiceSnapshot.Source.KEPT);
        assertThat(ids(view)).containsExactly("e-1");
    }

    @Test
    void resumesAMirrorWithItsTag() {
        open(PAYMENTS, ClusterChoice.named("west"));
        sync(header("west", 7, 0).setResumeTag(99), "w-1");
        streams.last().failWith(Status.UNAVAILABLE.asRuntimeException());
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(streams.last().request().getCluster()).isEqualTo("west");
        assertThat(streams.last().request().getResume().getResumeTag()).isEqualTo(99);
    }

    @Test
    void retainsNothingThatAMirrorHasDropped() {
        nodes.observeHeader(
                "a", ResponseHeader.newBuilder().setClusterId("east").build());
        LiveServiceView view = open(PAYMENTS, ClusterChoice.named("west"));
        sync(header("west", 90, 0), "w-1");
        sync(header("west", 1, 0).setFoundingId(6));
        assertThat(ids(view)).isEmpty();
    }

    @Test
    void anOldMirrorDoesNotMoveTheWatchButAnOldLocalClusterDoes() {
        nodes.observeHeader(
                "a", ResponseHeader.newBuilder().setClusterId("east").build());
        open(PAYMENTS, ClusterChoice.failover(1));
        sync(header("west", 7, 0), "w-1");
        bookmark(header("west", 7, 20_000));
        assertThat(streams.last().isCancelled()).isFalse();
        sync(header("east", 90, 0), "e-1");
        bookmark(header("east", 90, 20_000));
        assertThat(streams.last().isCancelled()).isTrue();
    }

    @Test
    void theHeaderOfAMirrorChangesNeitherTheLeaderNorTheRegistryTime() {
        RegistryTimeTracker time = new RegistryTimeTracker();
        ResponseHeader local = TestResponses.leader("n1", "a", 10).toBuilder()
                .setRegistryTimeMillis(500)
                .build();
        ResponseHeader remote =
                header("west", 7, 0).setRegistryTimeMillis(9_000).build();
        for (ResponseHeader header : List.of(local, remote)) {
            time.observe(header, true, 0);
            nodes.observeHeader("a", header);
        }
        assertThat(time.stampMillis(0)).isEqualTo(500);
        assertThat(nodes.leader()).contains("a");
    }

    @Test
    void eachChoiceOfClusterHasItsOwnCacheFile(@TempDir Path directory) {
        ViewQuery cached = PAYMENTS.withCache(directory);
        open(cached, ClusterChoice.failover(1));
        sync(header("west", 7, 0), "w-1");
        assertThat(ids(open(cached, ClusterChoice.DEFAULT))).isEmpty();
        assertThat(ids(open(cached, ClusterChoice.named("north")))).isEmpty();
        LiveServiceView restarted = open(cached, ClusterChoice.failover(1));
        assertThat(restarted.current().cluster()).isEqualTo("west");
        sync(header("east", 90, 0), "e-1");
        assertThat(ids(restarted)).containsExactly("e-1");
    }

    private LiveServiceView open(ViewQuery query, ClusterChoice cluster) {
        Backoff backoff = new Backoff(
                Duration.ofMillis(200), Duration.ofSeconds(5), new SplittableRandom(ClientTestSeeds.seed()));
        WatchDependencies watches = new WatchDependencies(
                scheduler,
                streams,
                nodes,
                backoff,
                InstantSource.system(),
                ended -> {},
                () -> 0,
                () -> {},
                ConnectionGate.OPEN);
        var environment = new LiveServiceView.Environment(
                scheduler,
                () -> watches,
                new ListenerNotifier(Runnable::run, Runnable::run),
                InstantSource.system(),
                List.of("a:7400"));
        LiveServiceView view = new LiveServiceView(query, cluster, environment).start();
        scheduler.drain();
        return view;
    }

    private static ResponseHeader.Builder header(String cluster, long revision, long ageMillis) {
        return ResponseHeader.newBuilder()
                .setCluster(cluster)
                .setClusterId(cluster)
                .setFoundingId(5)
                .setLeaderId("n2")
                .setRevision(revision)
                .setAgeMillis(ageMillis);
    }

    private void sync(ResponseHeader.Builder header, String... ids) {
        streams.last().send(snapshot(ids));
        streams.last()
                .send(WatchResponse.newBuilder()
                        .setSynced(WatchSynced.newBuilder().setHeader(header))
                        .build());
    }

    private void announceFailover() {
        streams.last()
                .send(WatchResponse.newBuilder()
                        .setResync(WatchResync.newBuilder().setReason(ResyncReason.RESYNC_REASON_FAILOVER))
                        .build());
    }

    private void bookmark(ResponseHeader.Builder header) {
        streams.last()
                .send(WatchResponse.newBuilder()
                        .setBookmark(
                                WatchBookmark.newBuilder().setHeader(header).setRevision(header.getRevision()))
                        .build());
    }

    private static List<String> ids(LiveServiceView view) {
        return TestInstances.ids(view.current().all());
    }
}
