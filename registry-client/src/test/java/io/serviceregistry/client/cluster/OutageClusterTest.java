package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationState.Registered;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a lease never expires while its client keeps renewing it, even if nodes fail ({@code NoEarlyExpiry}). */
@LongForm
class OutageClusterTest {
    private static final int INSTANCES = 1_000;
    private static final Duration TTL = Duration.ofSeconds(5);

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private ClusterObserver observer;
    private RegistryClient client;

    @BeforeEach
    void startCluster() {
        nodes = NodeProcesses.started(3, directory);
        observer = new ClusterObserver(nodes);
        client = RegistryClient.builder().addresses(nodes.addresses()).build();
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .allSatisfy(id -> assertThat(observer.status(id))
                                .hasValueSatisfying(
                                        status -> assertThat(status.getReady()).isTrue())));
    }

    @AfterEach
    void stopCluster() {
        client.close();
        observer.close();
        nodes.close();
    }

    @Test
    void aThousandInstancesSurviveTwoLeaderKills() {
        List<Registration> registrations = register();
        Map<String, Long> granted = leases(registrations);
        for (int kill = 0; kill < 2; kill++) {
            String leader = await().atMost(WAIT_TIMEOUT)
                    .until(observer::leader, found -> found.isPresent())
                    .orElseThrow();
            nodes.kill(leader);
            // Keep the node down for longer than the TTL, so that renewals must go through the other nodes.
            elapse(TTL.plusSeconds(2));
            nodes.start(leader);
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(observer.status(leader))
                            .hasValueSatisfying(
                                    status -> assertThat(status.getReady()).isTrue()));
        }
        // Wait out the new leader's grace period plus one TTL, after which an unrenewed lease would have expired.
        elapse(TTL.multipliedBy(2));
        assertNothingWasLost(granted, registrations);
    }

    @Test
    void fullClusterOutageLosesNoRegistration() {
        List<Registration> registrations = register();
        Map<String, Long> granted = leases(registrations);
        InstanceWatch watch = client.watch(WatchQuery.of("payments", "orders"));
        assertThat(watched(watch.awaitSynced(WAIT_TIMEOUT))).isEqualTo(granted);
        nodes.ids().forEach(nodes::kill);
        elapse(Duration.ofSeconds(20));
        assertThat(watch.state()).isInstanceOf(WatchState.Connecting.class);
        assertThat(watched(watch.current())).as("served from memory").isEqualTo(granted);
        assertThat(watch.age()).hasValueSatisfying(age -> assertThat(age).isGreaterThan(Duration.ofSeconds(15)));
        nodes.ids().forEach(nodes::start);
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .allSatisfy(id -> assertThat(observer.status(id))
                                .hasValueSatisfying(
                                        status -> assertThat(status.getReady()).isTrue())));
        // Long enough for any lease that was not renewed after the restart to expire.
        elapse(TTL.multipliedBy(3));
        assertNothingWasLost(granted, registrations);
        InstanceKey late = InstanceKey.of("orders", "late");
        client.register(InstanceSpec.of(late).withLease(LeasePolicy.withoutTtl()));
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(watch.current().find(late))
                        .as("the watch resumes automatically")
                        .isPresent());
        assertThat(watch.current().instances()).hasSize(granted.size() + 1);
    }

    private static Map<String, Long> watched(WatchedInstances watched) {
        Map<String, Long> leases = new TreeMap<>();
        watched.all().forEach(instance -> leases.put(instance.key().instanceId(), instance.leaseId()));
        return leases;
    }

    private List<Registration> register() {
        List<Registration> registrations = IntStream.range(0, INSTANCES)
                .mapToObj(i -> client.keepRegistered(InstanceSpec.of(key(i))
                        .withLease(LeasePolicy.ofTtl(TTL).withRemoveAfter(Duration.ofMinutes(5)))))
                .toList();
        registrations.forEach(registration -> registration.awaitRegistered(WAIT_TIMEOUT));
        return registrations;
    }

    private static InstanceKey key(int i) {
        return InstanceKey.of("payments", "p%04d".formatted(i));
    }

    private static Map<String, Long> leases(List<Registration> registrations) {
        Map<String, Long> leases = new TreeMap<>();
        for (Registration registration : registrations) {
            Registered registered = registration.awaitRegistered(WAIT_TIMEOUT);
            leases.put(registration.spec().key().instanceId(), registered.leaseId());
        }
        return leases;
    }

    private void assertNothingWasLost(Map<String, Long> granted, List<Registration> registrations) {
        for (String id : nodes.ids()) {
            List<Instance> instances = observer.instances(id, "payments");
            Map<String, Long> found = new TreeMap<>();
            instances.forEach(instance -> found.put(instance.key().instanceId(), instance.leaseId()));
            assertThat(found).as("registrations on " + id).isEqualTo(granted);
            assertThat(instances)
                    .as("no lapses on " + id)
                    .allSatisfy(instance -> assertThat(instance.lapses())
                            .as(instance.key().toString())
                            .isZero());
        }
        assertThat(registrations).allSatisfy(registration -> {
            assertThat(registration.counters().reRegistrations()).isZero();
            assertThat(registration.counters().recoveries()).isZero();
        });
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(observer.statusesAtOneIndex().stream()
                                .map(StatusResponse::getStateDigest)
                                .distinct())
                        .as("SameDigestAtSameIndex")
                        .hasSize(1));
        await().atMost(WAIT_TIMEOUT).untilAsserted(observer::assertNoDivergence);
    }

    /** Waits for real time to pass, because the clocks of the node processes cannot be advanced. */
    private static void elapse(Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        await().pollInterval(Duration.ofMillis(100))
                .atMost(time.plusSeconds(10))
                .until(() -> System.nanoTime() - endNanos >= 0);
    }
}
