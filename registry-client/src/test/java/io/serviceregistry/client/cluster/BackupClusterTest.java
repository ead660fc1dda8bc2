package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.backup.BackupFileVerifier;
import io.serviceregistry.client.internal.backup.BackupSummary;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a node while it streams a backup. The tests share a three-node cluster, and each kills one node. */
@LongForm
class BackupClusterTest {
    /** Number of 7 KiB instances. The backup must be much larger than the data in flight when its first chunk arrives. */
    private static final int INSTANCES = 1_500;

    private static final int BATCH_SIZE = 50;

    @TempDir
    private static Path directory;

    private static NodeProcesses nodes;
    private static RegistryClient client;

    @TempDir
    private Path backups;

    @BeforeAll
    static void startCluster() {
        nodes = NodeProcesses.started(3, directory);
        client = client(nodes.addresses());
        Map<String, String> metadata = Map.of("a", "x".repeat(3_500), "b", "y".repeat(3_500));
        for (int first = 0; first < INSTANCES; first += BATCH_SIZE) {
            CompletableFuture.allOf(IntStream.range(first, first + BATCH_SIZE)
                            .mapToObj(i -> client.async()
                                    .register(InstanceSpec.of(InstanceKey.of("payments", "i-" + i))
                                            .withLease(LeasePolicy.withoutTtl())
                                            .withMetadata(metadata)))
                            .toArray(CompletableFuture[]::new))
                    .join();
        }
    }

    @AfterAll
    static void stopCluster() {
        client.close();
        nodes.close();
    }

    @Test
    void restartsTheDownloadFromAnotherNode() throws Exception {
        Path file = Files.createFile(backups.resolve("backup"));
        Set<String> sources = new HashSet<>();
        BackupSummary summary = AdminCalls.of(client).backup(file, ReadOptions.local(), (address, bytes) -> {
            if (sources.isEmpty()) {
                nodes.kill(id(address));
            }
            sources.add(address);
        });
        assertThat(sources).hasSize(2);
        assertThat(summary.instances()).isEqualTo(INSTANCES);
        assertThat(BackupFileVerifier.verify(file)).isEqualTo(summary);
    }

    @Test
    void failsIfNoOtherNodeIsKnown() throws Exception {
        Path file = Files.createFile(backups.resolve("backup"));
        String only = nodes.ids().stream().filter(nodes::isRunning).findFirst().orElseThrow();
        try (RegistryClient singleNodeClient = client(List.of(nodes.address(only)))) {
            assertThatThrownBy(() -> AdminCalls.of(singleNodeClient)
                            .backup(file, ReadOptions.local(), (address, bytes) -> nodes.kill(only)))
                    .isInstanceOfSatisfying(
                            RegistryException.class,
                            lost -> assertThat(lost.isRetrySafe()).isTrue())
                    .hasMessageContaining("Backup at 127.0.0.1:");
        }
        assertThatThrownBy(() -> BackupFileVerifier.verify(file)).hasMessageContaining("is not a valid backup");
    }

    private static RegistryClient client(List<String> addresses) {
        return RegistryClient.builder()
                .addresses(addresses)
                .learnMembers(false)
                .callDeadline(Duration.ofSeconds(60))
                .build();
    }

    private static String id(String address) {
        return nodes.ids().get(nodes.addresses().indexOf(address));
    }
}
