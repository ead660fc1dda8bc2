package io.serviceregistry.cli.chaos;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.internal.expiry.AbandonedLeaseChecker.LeaseState;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.node.testkit.ReleasedNames;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the part of a chaos run that abandons leases against a real node, without containers. */
class ChaosExpiryCheckClusterTest {

    private static EmbeddedRegistry registry;
    private static RegistryClient client;

    @BeforeAll
    static void start() {
        registry = EmbeddedRegistry.start();
        client = connect(List.of(registry.address()));
    }

    @AfterAll
    static void stop() {
        client.close();
        registry.close();
    }

    @Test
    void judgesAnInstanceAndALockAndRemovesItsInstances() {
        String node = AdminCalls.of(client)
                .call(AdminServiceGrpc.getStatusMethod())
                .getHeader()
                .getNodeId();
        Map<String, Long> counts = new HashMap<>();
        List<String> skipped = new ArrayList<>();
        ChaosRecorder recorder = new ChaosRecorder();
        try (ChaosExpiryCheck check = new ChaosExpiryCheck(
                "judged",
                Map.of(node, registry.address()),
                Map.of(),
                ChaosExpiryCheckClusterTest::connect,
                Map.of(node, client),
                new SystemCliClock())) {
            check.start(new SplittableRandom(1), skipped::add);
            check.awaitEnd(ended -> eventually().until(ended::getAsBoolean));
            check.addTo(counts, recorder);
        }

        assertThat(recorder.violations()).isEmpty();
        assertThat(skipped).isEmpty();
        assertThat(counts)
                .hasSize(6)
                .allSatisfy((name, count) -> assertThat(count).as(name).isPositive());
        counts.putAll(recorder.counts(0, 0));
        ReleasedNames.assertKept("chaos-counts.txt", new TreeSet<>(counts.keySet()));
        assertThat(client.discover(ServiceQuery.of("judged").withFilter(InstanceFilter.ALL))
                        .instances())
                .isEmpty();
    }

    /** If the closing client released the lock, the check could never fail. */
    @Test
    void aHungHolderDoesNotReleaseItsLock() {
        ExecutorService closing = Executors.newSingleThreadExecutor();
        HungLockHolders holders = new HungLockHolders(
                LockSpec.of("hung").withTtl(Duration.ofHours(1)),
                node -> connect(List.of(registry.address())),
                node -> client,
                closing);

        long session = holders.abandon("any").orElseThrow();
        closing.shutdown();
        eventually().until(closing::isTerminated);

        assertThat(holders.read("any", session)).isEqualTo(LeaseState.ALIVE);
        client.locks().closeSession(session);
        assertThat(holders.read("any", session)).isEqualTo(LeaseState.ENDED);
    }

    private static RegistryClient connect(List<String> addresses) {
        return RegistryClient.builder()
                .addresses(addresses)
                .closeTimeout(Duration.ofMillis(100))
                .build();
    }
}
