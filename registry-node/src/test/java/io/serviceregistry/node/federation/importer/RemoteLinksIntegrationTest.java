package io.serviceregistry.node.federation.importer;

import static io.serviceregistry.node.federation.importer.MirrorFixture.instance;
import static io.serviceregistry.node.federation.importer.MirrorFixture.position;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.MirrorReport;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListServicesResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the links against a scripted remote on loopback, in virtual time. */
class RemoteLinksIntegrationTest extends DiscoveryServiceGrpc.DiscoveryServiceImplBase {
    private static final Duration STALE_AFTER = Duration.ofSeconds(30);

    private final VirtualTimeThread thread = new VirtualTimeThread();
    private final List<StreamObserver<WatchResponse>> watches = new CopyOnWriteArrayList<>();
    private final List<WatchRequest> requests = new CopyOnWriteArrayList<>();
    private final AtomicInteger notifications = new AtomicInteger();

    private Server server;
    private MirrorSet mirrors;
    private RemoteLinks links;

    @BeforeEach
    void start(@TempDir Path data) throws Exception {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(this)
                .build()
                .start();
        NodeTls tls = new NodeTls(NodeConfigLoader.parse("""
                cluster: {id: east, members: [{id: n1, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}]}
                node: {id: n1, data-dir: unused}
                """, Map.of()), thread.clock);
        links = new RemoteLinks(
                new LinkContext("east", () -> 1, STALE_AFTER, tls, thread, thread.clock, new SplittableRandom(1)),
                new MirrorQuota(2, 1 << 20),
                new MirrorFiles(data, thread, thread.clock));
        mirrors = new MirrorSet(STALE_AFTER, STALE_AFTER.toMillis(), thread.clock, links::check);
        List<RemoteCluster> remotes = List.of(MirrorFixture.remote("127.0.0.1:" + server.getPort(), ""));
        mirrors.configure(remotes);
        links.configure(remotes, mirrors.all(), 1);
        await().atMost(Duration.ofSeconds(60)).until(() -> watches.size() == 1);
        send(MirrorFixture.snapshot(List.of(instance("a"))), MirrorFixture.synced(position(1, 5)));
        awaitStatus(status -> status.state() == MirrorReport.State.FRESH);
        thread.advance(Duration.ZERO);
        mirrors.onChange(notifications::incrementAndGet);
    }

    @AfterEach
    void stop() {
        links.close().join();
        server.shutdownNow();
        thread.shutdownNow();
    }

    @Test
    void aSilentWatchIsReplacedAndResumes() {
        advanceUntilWatches(2);

        assertThat(status().failure().message()).contains("does not deliver its changes in time");
        assertThat(requests.get(1).getResume().getRevision()).isEqualTo(5);
        send(MirrorFixture.bookmark(position(1, 5)));
        awaitStatus(status -> status.failure() == null && status.snapshots() == 1);
    }

    @Test
    void aRemoteThatIsTooLargeIsNotDownloadedAgainSoonAndItsMirrorBecomesStale() {
        send(MirrorFixture.resync(), MirrorFixture.snapshot(List.of(instance("a"), instance("b"), instance("c"))));
        awaitStatus(status -> status.failure() != null && status.failure().kind() == LinkFailure.Kind.TOO_LARGE);

        thread.advance(STALE_AFTER.dividedBy(2).minusMillis(1));
        assertThat(watches).hasSize(1);
        assertThat(notifications).hasValue(0);

        thread.advance(STALE_AFTER.dividedBy(2).plusMillis(5));
        assertThat(status().state()).isEqualTo(MirrorReport.State.STALE);
        assertThat(status().instances()).isEqualTo(1);
        assertThat(notifications).hasValue(1);

        await().until(() -> watches.size() == 2);
        assertThat(requests.get(1).hasResume()).isFalse();
    }

    @Test
    void aHugeMessageEndsOnlyTheSession() {
        WatchResponse.Builder huge = MirrorFixture.snapshot(List.of(instance("a"))).toBuilder();
        huge.getSnapshotBuilder().getInstancesBuilder(0).getSpecBuilder().setZone("z".repeat(2 << 20));

        send(MirrorFixture.resync(), huge.build());

        awaitStatus(status -> status.failure() != null);
        assertThat(status().failure().message()).contains("malformed or too large");
        assertThat(status().instances()).isEqualTo(1);
    }

    @Test
    void aRemoteThatKeepsRestartingItsSnapshotIsRejected() {
        send(MirrorFixture.resync(), MirrorFixture.resync(), MirrorFixture.resync(), MirrorFixture.resync());

        awaitStatus(status -> status.failure() != null && status.failure().kind() == LinkFailure.Kind.PROTOCOL);
    }

    @Test
    void aStoredLinkSendsNoTokenInPlaintextBeyondLoopback() {
        // This address is not loopback, but leads to the test's own server.
        links.configure(List.of(MirrorFixture.remote("0.0.0.0:" + server.getPort(), "secret")), mirrors.all(), 2);

        awaitStatus(status -> status.failure() != null);
        assertThat(status().failure().message()).contains("the token was not sent");
        assertThat(status().instances()).isEqualTo(1);
        assertThat(watches).hasSize(1);
    }

    @Override
    public void listServices(ListServicesRequest request, StreamObserver<ListServicesResponse> response) {
        response.onNext(ListServicesResponse.newBuilder()
                .setHeader(MirrorFixture.header(position(1, 5)))
                .build());
        response.onCompleted();
    }

    @Override
    public void watch(WatchRequest request, StreamObserver<WatchResponse> responses) {
        requests.add(request);
        watches.add(responses);
    }

    private void send(WatchResponse... messages) {
        List.of(messages).forEach(watches.get(watches.size() - 1)::onNext);
    }

    private void advanceUntilWatches(int count) {
        await().pollInterval(Duration.ofMillis(20)).until(() -> {
            thread.advance(Duration.ofSeconds(1));
            return watches.size() >= count;
        });
    }

    private void awaitStatus(Predicate<MirrorReport> expected) {
        await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(status()).matches(expected));
    }

    private MirrorReport status() {
        return mirrors.status().get(0);
    }

    /** A real thread for the callbacks of gRPC, whose delayed tasks wait for a manual clock. */
    private static final class VirtualTimeThread extends ScheduledThreadPoolExecutor {
        final ManualClock clock = new ManualClock();
        private final ManualScheduler delayed = new ManualScheduler(clock);

        VirtualTimeThread() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            return delay > 0 ? delayed.schedule(task, delay, unit) : super.schedule(task, 0, unit);
        }

        void advance(Duration time) {
            CompletableFuture.runAsync(() -> clock.advance(time), this).join();
        }
    }
}
