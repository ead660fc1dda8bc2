package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.GrantedLease;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node catches up from a snapshot if the entries it needs were purged, and that nodes restart from their own snapshots. */
class SnapshotClusterTest {
    /** Raft settings that cause a snapshot and a log purge within a few megabytes of registrations. */
    private static final String SMALL_LOG = """
            raft:
              snapshot-entries: 100
              snapshot-size: 1MB
              preserved-log-entries: 100
              log-segment-size: 2MB
            """;

    private static final String FOUR_KILOBYTES = "x".repeat(4_000);
    private static final int ROUND = 500;

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private ClusterObserver observer;
    private RegistryClient client;

    @BeforeEach
    void startCluster() {
        nodes = NodeProcesses.started(3, directory, SMALL_LOG);
        observer = new ClusterObserver(nodes);
        // Long timeouts, so that a 2 MB burst on freshly started nodes does not fail as indeterminate.
        client = RegistryClient.builder()
                .addresses(nodes.addresses())
                .callDeadline(WAIT_TIMEOUT)
                .attemptTimeout(WAIT_TIMEOUT.dividedBy(2))
                .build();
        awaitReady();
    }

    @AfterEach
    void stopCluster() {
        client.close();
        observer.close();
        nodes.close();
    }

    @Test
    @LongForm
    void nodeCatchesUpFromASnapshotAfterTheLogWasPurged() {
        String stopped = nodes.ids().stream()
                .filter(id -> !observer.awaitLeader().equals(id))
                .findFirst()
                .orElseThrow();
        nodes.kill(stopped);
        Map<String, Long> granted = new TreeMap<>();
        long snapshotBefore = 0;
        // Each round writes about one log segment. After a few rounds, the first segments are purged.
        for (int round = 0; round < 5; round++) {
            granted.putAll(register(round));
            snapshotBefore = awaitSnapshotAfter(snapshotBefore, stopped);
        }
        nodes.start(stopped);
        awaitReady();
        assertSameEverywhere(granted);
        assertThat(observer.status(stopped))
                .hasValueSatisfying(
                        status -> assertThat(status.getSnapshotIndex()).isPositive());

        nodes.ids().forEach(nodes::kill);
        nodes.ids().forEach(nodes::start);
        awaitReady();
        assertSameEverywhere(granted);
    }

    private Map<String, Long> register(int round) {
        Map<String, CompletableFuture<GrantedLease>> futures = new TreeMap<>();
        for (int i = 0; i < ROUND; i++) {
            InstanceKey key = InstanceKey.of("big", "i%d-%03d".formatted(round, i));
            futures.put(
                    key.instanceId(),
                    client.async()
                            .register(InstanceSpec.of(key)
                                    .withMetadata("text", FOUR_KILOBYTES)
                                    .withLease(LeasePolicy.withoutTtl())));
        }
        Map<String, Long> granted = new TreeMap<>();
        futures.forEach((id, lease) -> granted.put(id, lease.join().leaseId()));
        return granted;
    }

    private long awaitSnapshotAfter(long index, String except) {
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(snapshots(except))
                        .allSatisfy(found -> assertThat(found).isGreaterThan(index)));
        return snapshots(except).stream().mapToLong(Long::longValue).max().orElseThrow();
    }

    private List<Long> snapshots(String except) {
        // Append to the log, so that a snapshot becomes due by time or by entry count.
        client.register(InstanceSpec.of(InstanceKey.of("pulse", "p")).withLease(LeasePolicy.withoutTtl()));
        return nodes.ids().stream()
                .filter(id -> !id.equals(except))
                .map(id -> observer.status(id)
                        .map(StatusResponse::getSnapshotIndex)
                        .orElse(0L))
                .toList();
    }

    private void awaitReady() {
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .filteredOn(id -> observer.status(id)
                                .filter(StatusResponse::getReady)
                                .isEmpty())
                        .isEmpty());
    }

    private void assertSameEverywhere(Map<String, Long> granted) {
        for (String id : nodes.ids()) {
            Map<String, Long> found = new TreeMap<>();
            observer.instances(id, "big")
                    .forEach(instance -> found.put(instance.key().instanceId(), instance.leaseId()));
            assertThat(found).as("registrations on " + id).isEqualTo(granted);
        }
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(observer.statusesAtOneIndex().stream()
                                .map(StatusResponse::getStateDigest)
                                .distinct())
                        .as("SameDigestAtSameIndex")
                        .hasSize(1));
        await().atMost(WAIT_TIMEOUT).untilAsserted(observer::assertNoDivergence);
    }
}
