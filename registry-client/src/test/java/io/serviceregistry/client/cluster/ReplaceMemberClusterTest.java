package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Wipes the disks of node processes that have {@code membership.auto-replace} enabled, while two threads write. */
@LongForm
class ReplaceMemberClusterTest {
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sequence = new AtomicInteger();
    private volatile boolean writing = true;

    @TempDir
    private Path directory;

    private NodeProcesses nodes;
    private ClusterObserver observer;
    private RegistryClient client;
    private CompletableFuture<Void> writers;

    @AfterEach
    void stopCluster() {
        writing = false;
        client.close();
        observer.close();
        nodes.close();
    }

    @Test
    void aReplacementSurvivesCrashesAndTwoEmptyMembersOfThreeWait() throws IOException {
        start(3);
        String wiped = leader();
        wipe(wiped);
        await().pollInterval(Duration.ofMillis(10))
                .atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.log(wiped)).contains("has joined the cluster"));
        List<String> crashed = List.of(wiped, leader());
        crashed.forEach(nodes::kill);
        crashed.forEach(nodes::start);
        assertNoWriteIsLost();

        nodes.kill("n2");
        wipe("n3");
        wipe("n2");
        for (String empty : List.of("n2", "n3")) {
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(nodes.log(empty))
                            .contains("without the disks of n2, n3, cluster.members has no majority"));
            assertThat(nodes.dataDirectory(empty).resolve("membership.properties"))
                    .content()
                    .contains("phase=new");
        }
    }

    @Test
    void twoEmptyMembersOfFiveAreReplacedAtTheSameTime() throws IOException {
        start(5);
        wipe("n4");
        wipe("n5");
        assertNoWriteIsLost();
    }

    private void start(int size) {
        nodes = NodeProcesses.started(size, directory, "membership: {auto-replace: true}");
        observer = new ClusterObserver(nodes);
        client = RegistryClient.builder().addresses(nodes.addresses()).build();
        observer.awaitReady();
        writers = CompletableFuture.allOf(startWriter(), startWriter());
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(acknowledged).hasSizeGreaterThan(20));
    }

    private CompletableFuture<Void> startWriter() {
        return CompletableFuture.runAsync(this::write, task -> new Thread(task, "writer").start());
    }

    private void write() {
        while (writing) {
            String id = "w" + sequence.incrementAndGet();
            try {
                client.register(InstanceSpec.of(InstanceKey.of("written", id)).withLease(LeasePolicy.withoutTtl()));
                acknowledged.add(id);
            } catch (RegistryException e) {
                // Not acknowledged, so the registry may or may not have the instance.
            }
        }
    }

    private void wipe(String id) throws IOException {
        nodes.kill(id);
        Files.move(nodes.dataDirectory(id), directory.resolve("lost-" + sequence.incrementAndGet()));
        nodes.start(id);
    }

    private String leader() {
        return await().atMost(WAIT_TIMEOUT)
                .until(observer::leader, Optional::isPresent)
                .orElseThrow();
    }

    private void assertNoWriteIsLost() {
        await().atMost(WAIT_TIMEOUT.multipliedBy(2)).ignoreExceptions().untilAsserted(() -> {
            nodes.ids().stream().filter(id -> !nodes.isRunning(id)).forEach(nodes::start); // like a process supervisor
            assertThat(AdminCalls.of(client)
                            .call(AdminServiceGrpc.getListMembersMethod())
                            .getMembersList())
                    .filteredOn(
                            member -> member.getVoter() && member.getStatus().getReady())
                    .hasSameSizeAs(nodes.ids());
        });
        writing = false;
        writers.join();
        for (String id : nodes.ids()) {
            await().atMost(WAIT_TIMEOUT)
                    .untilAsserted(() -> assertThat(observer.instances(id, "written").stream()
                                    .filter(instance ->
                                            acknowledged.contains(instance.key().instanceId()))
                                    .count())
                            .isEqualTo(acknowledged.size()));
        }
    }
}
