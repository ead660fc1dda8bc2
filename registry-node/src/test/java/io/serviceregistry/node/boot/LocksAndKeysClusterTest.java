package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import io.grpc.Context;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.CloseSessionRequest;
import io.serviceregistry.proto.v1.DeleteKeyRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.GetKeyRequest;
import io.serviceregistry.proto.v1.GetLockRequest;
import io.serviceregistry.proto.v1.HeldLock;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.ListLocksRequest;
import io.serviceregistry.proto.v1.ListSessionsRequest;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import io.serviceregistry.proto.v1.OpenSessionRequest;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.ReleaseLockRequest;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RequestId;
import io.serviceregistry.proto.v1.ResumeLocksRequest;
import io.serviceregistry.proto.v1.WatchKeysRequest;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests sessions, locks and keys through the gRPC and REST APIs of three real nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LocksAndKeysClusterTest {
    private static final String SETTINGS =
            "kv: {enabled: true, max-size: 16KB}\nwatch: {history-changes: 50}\n" + InProcessCluster.QUICK_STOP;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long LONG_TTL = 600_000;

    @TempDir
    static Path directory;

    private static InProcessCluster nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = InProcessCluster.stableLeader(directory.resolve("nodes"), SETTINGS);
        awaitNewestLevel(nodes);
    }

    @AfterAll
    static void stop() throws Exception {
        nodes.close();
    }

    @Test
    void oneReleaseWakesOneOfAThousandWaiters() throws Exception {
        RequestId.Builder ids = RequestId.newBuilder().setClientId("holder");
        long holder = locks(nodes, "n1")
                .openSession(session(LONG_TTL).toBuilder()
                        .setRequestId(ids.setSequence(1))
                        .build())
                .getSession()
                .getId();
        long token = locks(nodes, "n1").acquireLock(acquire("crowd", holder, 0)).getToken();
        var async = LockServiceGrpc.newFutureStub(nodes.channel("n2"));
        List<Long> sessions = new ArrayList<>();
        for (var opened : Stream.generate(() -> async.openSession(session(LONG_TTL)))
                .limit(1_000)
                .toList()) {
            sessions.add(opened.get().getSession().getId());
        }
        // Waiters repeat their calls, as a client does, so the result does not depend on how long the queue takes to
        // form.
        Queue<AcquireLockResponse> granted = new ConcurrentLinkedQueue<>();
        AtomicBoolean running = new AtomicBoolean(true);
        sessions.forEach(session -> keepAcquiring(async, session, running, granted));
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(metric("n2", "registry_long_polls")).isEqualTo(1_000));
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(holder("crowd").getWaiters()).isEqualTo(1_000));
        long wakeups = metric("n2", "registry_long_poll_wakeups_total");

        locks(nodes, "n3")
                .releaseLock(ReleaseLockRequest.newBuilder()
                        .setRequestId(ids.setSequence(2))
                        .setName("crowd")
                        .setSessionId(holder)
                        .build());

        await().atMost(PATIENCE).untilAsserted(() -> assertThat(granted).hasSize(1));
        assertThat(granted.peek().getToken())
                .isGreaterThan(token)
                .isEqualTo(holder("crowd").getToken());
        assertThat(metric("n2", "registry_long_poll_wakeups_total") - wakeups).isLessThanOrEqualTo(1);
        running.set(false);
        for (var closed : sessions.stream()
                .map(id -> async.closeSession(
                        CloseSessionRequest.newBuilder().setSessionId(id).build()))
                .toList()) {
            closed.get();
        }
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(metric("n2", "registry_long_polls")).isZero());
    }

    @Test
    void aLockThatAnotherCallerReleasesHasNoHolderUntilItsSessionWouldHaveExpired() {
        var n1 = locks(nodes, "n1");
        long former = open(nodes, "n1", LONG_TTL);
        long next = open(nodes, "n1", LONG_TTL);
        n1.acquireLock(acquire("taken/a", former, 0));
        n1.acquireLock(acquire("taken/b", next, 0));

        n1.releaseLock(ReleaseLockRequest.newBuilder()
                .setName("taken/a")
                .setSessionId(former)
                .build());

        assertThat(n1.acquireLock(acquire("taken/a", next, 0)).getAcquired()).isFalse();
        assertThat(n1.listLocks(ListLocksRequest.newBuilder()
                                .setPrefix("taken/")
                                .build())
                        .getLocksList())
                .extracting(HeldLock::getName)
                .containsExactly("taken/b");
        assertThat(n1.listSessions(ListSessionsRequest.getDefaultInstance()).getSessionsList())
                .noneMatch(session -> session.getId() == former);
    }

    @Test
    void aSessionThatIsNotRenewedLosesItsLockAndItsKeysInOneStep() throws Exception {
        long waiter = open(nodes, "n3", LONG_TTL);
        long dying = open(nodes, "n2", 5_000);
        locks(nodes, "n2").acquireLock(acquire("leader", dying, 0));
        long revision = retryingRateLimit(() -> keys(nodes, "n2")
                        .putKey(put("members/a", 1).setSessionId(dying).build()))
                .getRevision();

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(locks(nodes, "n3")
                                .acquireLock(acquire("leader", waiter, 30_000))
                                .getAcquired())
                        .isTrue());

        assertThat(keys(nodes, "n1").watchKeys(watch("members/", revision)).getDeletedList())
                .containsExactly("members/a");
        assertThatThrownBy(() -> locks(nodes, "n1").acquireLock(acquire("leader", dying, 0)))
                .hasMessageContaining("has expired");
    }

    @Test
    void keyWritesFarBeyondTheLimitsAreRejectedAndHurtNeitherLeasesNorCatalogWatches() throws Exception {
        RegisterResponse registered = register("flooded", "before");
        long history =
                keys(nodes, "n1").listKeys(ListKeysRequest.getDefaultInstance()).getRevision();
        Map<String, Integer> outcomes = new ConcurrentHashMap<>();
        // Each round sends ten seconds' worth of the write limit at once, over all nodes.
        for (int round = 0;
                !outcomes.containsKey("full")
                        || !outcomes.containsKey("rate limit")
                        || outcomes.getOrDefault("written", 0) < 100;
                round++) {
            assertThat(round).isLessThan(200);
            List<ListenableFuture<?>> writes = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                PutKeyRequest put = put("flood/" + round + '/' + i, 100).build();
                writes.add(KeyValueServiceGrpc.newFutureStub(nodes.channel("n" + (1 + i % 3)))
                        .putKey(put));
            }
            assertThat(nodes.registration("n2")
                            .renew(RenewRequest.newBuilder()
                                    .addLeaseIds(registered.getLeaseId())
                                    .build())
                            .getRenewalsList())
                    .hasSize(1);
            for (ListenableFuture<?> write : writes) {
                outcomes.merge(outcome(write), 1, Integer::sum);
            }
        }
        register("flooded", "after");

        assertThat(outcomes).containsOnlyKeys("written", "full", "rate limit");
        assertThat(metric("n1", "registry_kv_size_bytes")).isLessThanOrEqualTo(16 << 10);
        assertThat(keys(nodes, "n1")
                                .listKeys(ListKeysRequest.getDefaultInstance())
                                .getRevision()
                        - history)
                .as("only the accepted writes took a revision")
                .isGreaterThanOrEqualTo(outcomes.get("written"));
        assertThat(nodes.discovery("n3")
                        .discover(DiscoverRequest.newBuilder()
                                .setService("flooded")
                                .build())
                        .getInstancesList())
                .hasSize(2)
                .allMatch(instance -> instance.getLapses() == 0);
        WatchRequest.Builder resume = WatchRequest.newBuilder().addServices("flooded");
        resume.getResumeBuilder()
                .setClusterId(InProcessCluster.CLUSTER_ID)
                .setRevision(registered.getHeader().getRevision());
        try (Context.CancellableContext call = Context.current().withCancellation()) {
            Iterator<WatchResponse> watch =
                    call.call(() -> nodes.discovery("n3").watch(resume.build()));
            assertThat(Stream.generate(watch::next).takeWhile(response -> !response.hasChanges()))
                    .noneMatch(response -> response.hasResync() || response.hasSnapshot());
        }
        retryingRateLimit(() -> keys(nodes, "n1")
                .deleteKey(DeleteKeyRequest.newBuilder()
                        .setKey("flood/")
                        .setPrefix(true)
                        .build()));
    }

    @Test
    void restReadsBase64AndReportsAFailedCompareAndSet() throws Exception {
        ClusterHttpClient http = new ClusterHttpClient(nodes);
        String keys = "/v1/namespaces/rest/keys";
        String create =
                "{\"key\": \"a/ü b\", \"value\": \"/+8\", \"flags\": \"16210313421097356768\", \"if_revision\": 0}";
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(http.status("PUT", "n1", keys + "/value", create))
                        .isEqualTo(200));

        JsonNode entry =
                http.ok("GET", "n2", keys + "/value?key=a/%C3%BC%20b", "").get("entry");

        assertThat(entry.get("value").asText()).isEqualTo("/+8=");
        assertThat(entry.get("flags").asText()).isEqualTo("16210313421097356768");
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                http.send("PUT", "n3", keys + "/value", create).body())
                        .contains("CONDITION_FAILED"));
        assertThat(http.send("PUT", "n3", keys + "/value", "{\"key\": \"a\", \"value\": \"plain text!\"}")
                        .body())
                .contains("Base64");
    }

    /** Runs last, because it stops the cluster. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aRestoredClusterKeepsKeysAndGrantsHigherTokensThanTheOldOneEverDid() throws Exception {
        retryingRateLimit(() -> keys(nodes, "n1").putKey(put("kept", 7).build()));
        long session = open(nodes, "n1", LONG_TTL);
        locks(nodes, "n1").acquireLock(acquire("restored", session, 0));
        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            for (var parts = nodes.admin("n2").backup(BackupRequest.getDefaultInstance()); parts.hasNext(); ) {
                parts.next().getContent().writeTo(out);
            }
        }
        long token = locks(nodes, "n1")
                .acquireLock(acquire("after-backup", session, 0))
                .getToken();
        long revision = keys(nodes, "n1")
                .getKey(GetKeyRequest.newBuilder().setKey("kept").build())
                .getRevision();

        nodes.stopAll();

        try (InProcessCluster restored =
                new InProcessCluster(1, directory.resolve("restored"), SETTINGS, "restored", Optional.of(backup))) {
            awaitNewestLevel(restored);
            locks(restored, "n1")
                    .resumeLocks(
                            ResumeLocksRequest.newBuilder().setSkipWait(true).build());

            assertThat(locks(restored, "n1")
                            .acquireLock(acquire("restored", open(restored, "n1", LONG_TTL), 0))
                            .getToken())
                    .isGreaterThan(token);
            assertThat(keys(restored, "n1")
                            .getKey(GetKeyRequest.newBuilder().setKey("kept").build())
                            .getEntry()
                            .getValue())
                    .hasSize(7);
            assertThat(keys(restored, "n1").watchKeys(watch("", revision)).getResync())
                    .isTrue();
        }
    }

    private static void keepAcquiring(
            LockServiceGrpc.LockServiceFutureStub async,
            long session,
            AtomicBoolean running,
            Queue<AcquireLockResponse> granted) {
        ListenableFuture<AcquireLockResponse> call = async.acquireLock(acquire("crowd", session, 30_000));
        call.addListener(
                () -> {
                    try {
                        if (call.get().getAcquired()) {
                            granted.add(call.get());
                            return;
                        }
                    } catch (InterruptedException | ExecutionException e) {
                        // The session was closed, or the request timed out and is repeated.
                    }
                    if (running.get()) {
                        keepAcquiring(async, session, running, granted);
                    }
                },
                Runnable::run);
    }

    private static String outcome(Future<?> write) throws InterruptedException {
        try {
            write.get();
            return "written";
        } catch (ExecutionException e) {
            String message = e.getMessage();
            return message.contains("kv.max-size")
                    ? "full"
                    : message.contains("kv.max-writes-per-second") ? "rate limit" : message;
        }
    }

    private static <T> T retryingRateLimit(Callable<T> write) {
        return await().pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .ignoreExceptionsMatching(e -> String.valueOf(e.getMessage()).contains("kv.max-writes-per-second"))
                .until(write, Objects::nonNull);
    }

    private static void awaitNewestLevel(InProcessCluster cluster) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(cluster.ids().stream().map(cluster::status))
                        .allMatch(status -> status.getReady() && status.getFeatureLevel() == FeatureLevel.NEWEST));
    }

    private static long metric(String node, String name) throws Exception {
        return new ClusterHttpClient(nodes)
                .send("GET", node, "/metrics", "")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + ' ') || line.startsWith(name + '{'))
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }

    private static RegisterResponse register(String service, String id) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getKeyBuilder().setService(service).setInstanceId(id);
        return nodes.registration("n1").register(request.build());
    }

    private static HeldLock holder(String name) {
        return locks(nodes, "n1")
                .getLock(GetLockRequest.newBuilder().setName(name).build())
                .getLock();
    }

    private static long open(InProcessCluster cluster, String node, long ttlMillis) {
        return locks(cluster, node).openSession(session(ttlMillis)).getSession().getId();
    }

    private static OpenSessionRequest session(long ttlMillis) {
        return OpenSessionRequest.newBuilder()
                .setName("test")
                .setTtlMillis(ttlMillis)
                .build();
    }

    private static AcquireLockRequest acquire(String name, long session, long waitMillis) {
        return AcquireLockRequest.newBuilder()
                .setName(name)
                .setSessionId(session)
                .setWaitMillis(waitMillis)
                .build();
    }

    private static PutKeyRequest.Builder put(String key, int bytes) {
        return PutKeyRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]));
    }

    private static WatchKeysRequest watch(String prefix, long afterRevision) {
        return WatchKeysRequest.newBuilder()
                .setPrefix(prefix)
                .setAfterRevision(afterRevision)
                .build();
    }

    private static LockServiceGrpc.LockServiceBlockingStub locks(InProcessCluster cluster, String node) {
        return LockServiceGrpc.newBlockingStub(cluster.channel(node));
    }

    private static KeyValueServiceGrpc.KeyValueServiceBlockingStub keys(InProcessCluster cluster, String node) {
        return KeyValueServiceGrpc.newBlockingStub(cluster.channel(node));
    }
}
