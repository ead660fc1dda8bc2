package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.SmallDisk;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the behavior that docs/operations/runbooks.md describes for a full disk. */
@LongForm
class FullDiskClusterTest {
    private static final int DISK_FAILED = 72;

    /** Size of the test disk: the preallocated log plus some headroom. */
    private static final int DISK_MEGABYTES = 48;

    @TempDir
    private Path directory;

    private Optional<SmallDisk> disk = Optional.empty();
    private NodeProcesses nodes;
    private ClusterObserver observer;
    private RegistryClient client;
    private int registered;

    @BeforeEach
    void startCluster() {
        try {
            disk = Optional.of(SmallDisk.mount(directory.resolve("n2"), DISK_MEGABYTES));
        } catch (IllegalStateException | UncheckedIOException e) {
            System.out.println("SKIPPED, cannot mount a file system: " + e.getMessage());
        }
        nodes = NodeProcesses.started(3, directory);
        observer = new ClusterObserver(nodes);
        client = RegistryClient.builder().addresses(nodes.addresses()).build();
        awaitReady();
        for (int i = 0; i < 50; i++) {
            register();
        }
    }

    @AfterEach
    void stopCluster() {
        client.close();
        observer.close();
        nodes.close();
        disk.ifPresent(SmallDisk::close);
    }

    @Test
    void nodeExitsOnAFullDiskAndTheOthersContinue() {
        assumeThat(disk).as("root may mount").isPresent();
        String leaderId = "n2"; // the leader is the worst node to lose
        observer.awaitLeader(client, leaderId);

        disk.orElseThrow().fill();
        await().atMost(WAIT_TIMEOUT).untilAsserted(() -> {
            registerLarge();
            assertThat(nodes.isRunning(leaderId)).isFalse();
        });
        assertThat(nodes.awaitExit(leaderId, WAIT_TIMEOUT)).isEqualTo(DISK_FAILED);
        String noSpace = catchIOException(() -> Files.write(Path.of("/dev/full"), new byte[1]))
                .getMessage();
        assertThat(nodes.log(leaderId)).contains(noSpace).contains("exit code " + DISK_FAILED);
        register();

        disk.orElseThrow().empty();
        nodes.start(leaderId);
        awaitReady();
        awaitOneDigest();
    }

    private void register() {
        client.register(spec(""));
    }

    private void registerLarge() {
        client.register(spec("x".repeat(4_000)));
    }

    private InstanceSpec spec(String note) {
        return InstanceSpec.of(InstanceKey.of("written", "w" + registered++))
                .withMetadata("note", note)
                .withLease(LeasePolicy.withoutTtl());
    }

    private void awaitReady() {
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .filteredOn(id -> observer.status(id)
                                .filter(StatusResponse::getReady)
                                .isEmpty())
                        .isEmpty());
    }

    private void awaitOneDigest() {
        await().atMost(WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(observer.statusesAtOneIndex().stream()
                                .map(StatusResponse::getStateDigest)
                                .distinct())
                        .hasSize(1));
    }
}
