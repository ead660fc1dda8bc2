package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static io.serviceregistry.client.testkit.LongAwait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.LimitExceededException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.kv.ConditionFailedException;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.kv.KeyWatch;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.LeaderElection;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockHolder;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.client.lock.LockWatch;
import io.serviceregistry.client.lock.SessionSummary;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the client's locks, elections and keys against three node processes. Each test has its own namespace. */
class LockAndKeyClientClusterTest {
    private static final LockSpec JOB = LockSpec.of("jobs/report").withTtl(Duration.ofMinutes(2));

    private final SharedThreeNodeCluster cluster;
    private final String namespace = "t" + UUID.randomUUID();
    private final RegistryClient client;
    private final LockClient locks;
    private final KeyValueStore kv;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    LockAndKeyClientClusterTest(@Shared SharedThreeNodeCluster cluster) {
        this.cluster = cluster;
        this.client = connect().build();
        this.locks = client.locks(namespace);
        this.kv = client.kv(namespace);
        await().ignoreExceptions().until(() -> kv.delete("wait/for/the/feature/level") > 0);
    }

    @AfterEach
    void close() {
        threads.shutdownNow();
        client.close();
    }

    /** The sizes exceed a log entry, a request, and the flow control window, so that the client is still sending when it is rejected. */
    @ParameterizedTest
    @ValueSource(ints = {600_000, 1_100_000, 5_000_000})
    void anOversizedValueIsNotApplied(int bytes) {
        assertThatThrownBy(() -> kv.put("large", new byte[bytes]))
                .isInstanceOfSatisfying(
                        LimitExceededException.class,
                        error -> assertThat(error.outcome()).isEqualTo(Outcome.NOT_APPLIED));
    }

    @Test
    void locksStayExclusiveAndWatchesResumeIfTheLeaderIsKilled() throws Exception {
        String leader = cluster.observer().leader().orElseThrow();
        AtomicInteger inside = new AtomicInteger();
        AtomicBoolean stop = new AtomicBoolean();
        List<Long> tokens = new CopyOnWriteArrayList<>();
        kv.put("counter", "0");
        // Both addresses of the watcher lead to the Raft leader until it is killed.
        try (TcpProxy link = proxyTo(leader);
                RegistryClient watcher = RegistryClient.builder()
                        .addresses(
                                cluster.nodes().address(leader),
                                "127.0.0.1:" + link.address().getPort())
                        .learnMembers(false)
                        .callDeadline(WAIT_TIMEOUT)
                        .build();
                KeyWatch watch = watcher.kv(namespace).watch("counter", (written, deleted) -> {});
                DistributedLock bystander =
                        locks.acquire(LockSpec.of("bystander").withTtl(Duration.ofSeconds(30)))) {
            Runnable worker = () -> {
                while (!stop.get()) {
                    try (DistributedLock lock = locks.acquire(JOB)) {
                        assertThat(inside.incrementAndGet()).isOne();
                        int next =
                                Integer.parseInt(kv.get("counter").orElseThrow().text()) + 1;
                        kv.transaction()
                                .ifHeld(lock)
                                .put("counter", Integer.toString(next))
                                .commit();
                        tokens.add(lock.token());
                        inside.decrementAndGet();
                    }
                }
            };
            var workers = CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(worker, threads))
                    .limit(4)
                    .toArray(CompletableFuture<?>[]::new));
            await().until(() -> tokens.size() >= 10 || workers.isDone());
            cluster.nodes().kill(leader);
            try {
                link.retarget(address(cluster.nodes().ids().stream()
                        .filter(id -> !id.equals(leader))
                        .findFirst()
                        .orElseThrow()));
                int before = tokens.size();
                await().until(() -> tokens.size() >= before + 10 || workers.isDone());
                stop.set(true);
                workers.get(1, TimeUnit.MINUTES);
                assertThat(tokens).isSorted().doesNotHaveDuplicates();
                await().untilAsserted(() ->
                        assertThat(watch.entries().get("counter").text()).isEqualTo(Integer.toString(tokens.size())));
                assertThat(bystander.isHeld()).isTrue();
            } finally {
                cluster.nodes().start(leader);
                cluster.observer().awaitReady();
            }
        }
    }

    @Test
    void leaderThatIsCutOffIsRevokedBeforeItsSuccessorIsElectedAndCampaignsAgain() {
        List<String> events = new CopyOnWriteArrayList<>();
        // The proxy leads to the Raft leader, so that no response points the client to another address.
        try (TcpProxy link = proxyTo(cluster.observer().leader().orElseThrow());
                RegistryClient remote = RegistryClient.builder()
                        .addresses("127.0.0.1:" + link.address().getPort())
                        .learnMembers(false)
                        .closeTimeout(Duration.ofMillis(100))
                        .build();
                LeaderElection first = remote.locks(namespace)
                        .campaign(JOB.withValue("a").withTtl(Duration.ofSeconds(6)), recording("a", events));
                LockWatch observer = locks.watch(JOB.name(), holder -> {})) {
            await().until(first::isLeader);
            try (LeaderElection second = locks.campaign(JOB.withValue("b"), recording("b", events))) {
                awaitWaiters(1);
                link.cut();
                await().until(() -> events.contains("b elected"));
                assertThat(first.isLeader()).isFalse();
                await().until(() -> observer.holder().map(LockHolder::value).equals(Optional.of("b")));
                link.heal();
                awaitWaiters(1);
                second.resign();
                await().untilAsserted(() -> assertThat(events)
                        .containsExactly("a elected", "a revoked", "b elected", "b revoked", "a elected"));
                awaitWaiters(1);
            }
            awaitWaiters(0);
        }
    }

    @Test
    @LongForm
    void lockSurvivesAHungNodeWhileTheOthersAcceptNoNewConnections() {
        List<String> ids = cluster.nodes().ids();
        String otherAddress = "127.0.0.1:" + FreePorts.find(1).get(0);
        LockSpec spec = LockSpec.of(JOB.name());
        // The other node becomes reachable only after the lock is acquired, so that the client starts on the hanging
        // one.
        try (TcpProxy hanging = proxyTo(ids.get(0));
                RegistryClient holder = RegistryClient.builder()
                        .addresses("127.0.0.1:" + hanging.address().getPort(), otherAddress)
                        .learnMembers(false)
                        .closeTimeout(Duration.ofMillis(100))
                        .build();
                DistributedLock lock = holder.locks(namespace).acquire(spec);
                TcpProxy other = new TcpProxy(socketAddress(otherAddress), address(ids.get(1)))) {
            // Less than the time after which a client returns to its first node, which would also connect to it.
            await().atMost(spec.ttl().multipliedBy(2)).until(other::hasConnections);

            other.stallNewConnections();
            hanging.cut();

            await().during(spec.ttl()).until(lock::isHeld);
            assertThat(locks.findHolder(spec.name()).map(LockHolder::token)).contains(lock.token());
        }
    }

    @Test
    void abandonedWaitsLeaveNothingBehind() throws Exception {
        try (DistributedLock held = locks.acquire(JOB)) {
            assertThat(locks.tryAcquire(JOB)).isEmpty();
            assertThat(locks.tryAcquire(JOB, Duration.ofMillis(100))).isEmpty();

            Future<?> interrupted = threads.submit(() -> locks.acquire(JOB));
            awaitWaiters(1);
            interrupted.cancel(true);
            awaitWaiters(0);

            RegistryClient other = connect().build();
            Future<?> ofClosedClient =
                    threads.submit(() -> other.locks(namespace).acquire(JOB));
            awaitWaiters(1);
            other.close();
            assertThatThrownBy(() -> ofClosedClient.get(1, TimeUnit.MINUTES)).isInstanceOf(ExecutionException.class);
            assertThat(locks.listSessions())
                    .extracting(SessionSummary::id)
                    .containsExactly(held.session().id());
        }
        assertThat(locks.listHolders("")).isEmpty();
    }

    @Test
    void aLockWhoseSessionIsClosedByIdPassesOnOnlyAfterItsHolderHasStopped() {
        try (DistributedLock lock = locks.acquire(JOB)) {
            locks.closeSession(lock.session().id());

            assertThat(locks.tryAcquire(JOB, Duration.ZERO)).isEmpty();
        }
        assertThat(locks.tryAcquire(JOB, Duration.ZERO)).isPresent();
    }

    @Test
    void closedSessionLosesItsKeysAndCannotWrite() {
        try (DistributedLock lock = locks.acquire(JOB)) {
            kv.putEphemeral("owner", new byte[] {1}, lock.session());
            locks.closeSession(lock.session().id());
            assertThatThrownBy(() ->
                            kv.transaction().ifHeld(lock).put("result", "stale").commit())
                    .isInstanceOf(ConditionFailedException.class);
            assertThat(kv.list("")).isEmpty();
        }
    }

    @Test
    void watchReportsWholeTransactionsInOrder() {
        List<String> events = new CopyOnWriteArrayList<>();
        assertThat(kv.compareAndSet("app/a", 0, new byte[0])).isTrue();
        assertThat(kv.compareAndSet("app/a", 0, new byte[0])).isFalse();
        try (KeyWatch watch = kv.watch(
                "app/",
                (written, deleted) ->
                        events.add(written.stream().map(StoredKey::key).toList() + " " + deleted))) {
            kv.put("other", "ignored");
            kv.transaction()
                    .put("app/dropped", "x")
                    .deletePrefix("app/")
                    .put("app/b", "1")
                    .put("app/c", "2")
                    .commit();
            await().untilAsserted(() -> assertThat(events).containsExactly("[app/a] []", "[app/b, app/c] [app/a]"));
            assertThat(watch.entries().values()).containsExactlyElementsOf(kv.list("app/"));
        }
    }

    @Test
    void watchReportsTheDifferenceIfTheClusterIsRebuilt() {
        List<String> deletions = new CopyOnWriteArrayList<>();
        kv.put("old", "1");
        try (EmbeddedRegistry rebuilt = EmbeddedRegistry.start();
                RegistryClient writer = RegistryClient.builder()
                        .addresses(rebuilt.address())
                        .callDeadline(WAIT_TIMEOUT)
                        .build();
                TcpProxy link = proxyTo(cluster.nodes().ids().get(0));
                RegistryClient watcher = RegistryClient.builder()
                        .addresses("127.0.0.1:" + link.address().getPort())
                        .learnMembers(false)
                        .callDeadline(WAIT_TIMEOUT)
                        .build();
                KeyWatch watch = watcher.kv(namespace).watch("", (written, deleted) -> deletions.addAll(deleted))) {
            writer.kv(namespace).put("new", "2");
            link.retarget(socketAddress(rebuilt.address()));
            await().untilAsserted(() -> assertThat(deletions).containsExactly("old"));
            assertThat(watch.entries()).containsOnlyKeys("new");
        }
    }

    private RegistryClient.Builder connect() {
        return RegistryClient.builder()
                .addresses(cluster.nodes().addresses())
                .callDeadline(WAIT_TIMEOUT)
                .closeTimeout(WAIT_TIMEOUT);
    }

    private TcpProxy proxyTo(String node) {
        return new TcpProxy(new InetSocketAddress("127.0.0.1", 0), address(node));
    }

    private InetSocketAddress address(String node) {
        return socketAddress(cluster.nodes().address(node));
    }

    private static InetSocketAddress socketAddress(String address) {
        String[] hostAndPort = address.split(":", -1);
        return new InetSocketAddress(hostAndPort[0], Integer.parseInt(hostAndPort[1]));
    }

    private void awaitWaiters(int count) {
        await().untilAsserted(() -> assertThat(locks.findHolder(JOB.name()).map(LockHolder::waiters))
                .contains(count));
    }

    private static LeaderElection.Listener recording(String candidate, List<String> events) {
        return new LeaderElection.Listener() {
            @Override
            public void elected(DistributedLock lock) {
                events.add(candidate + " elected");
            }

            @Override
            public void revoked() {
                events.add(candidate + " revoked");
            }
        };
    }
}
