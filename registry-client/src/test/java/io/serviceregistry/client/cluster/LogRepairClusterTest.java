package io.serviceregistry.client.cluster;

import static io.serviceregistry.client.cluster.ClusterObserver.WAIT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** A node process with a damaged log restores it from the leader, and loses no acknowledged write meanwhile. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LogRepairClusterTest {
    /** A period that spans several election timeouts. */
    private static final Duration ELECTIONS = Duration.ofSeconds(3);

    @TempDir
    private static Path directory;

    private NodeProcesses nodes;
    private ClusterObserver observer;
    private RegistryClient client;
    private int registered;

    @BeforeAll
    void startCluster() {
        nodes = NodeProcesses.started(3, directory);
        observer = new ClusterObserver(nodes);
        client = RegistryClient.builder().addresses(nodes.addresses()).build();
        observer.awaitReady();
    }

    @AfterEach
    void everyNodeHasEveryWrite() {
        observer.awaitReady();
        await().atMost(WAIT_TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(nodes.ids())
                        .allSatisfy(id ->
                                assertThat(observer.instances(id, "written")).hasSize(registered)));
    }

    @AfterAll
    void stopCluster() {
        client.close();
        observer.close();
        nodes.close();
    }

    @Test
    void nodeThatLostItsLastEntryDoesNotElectALeaderLackingIt() throws IOException {
        observer.awaitLeader(client, "n1");
        nodes.kill("n3");
        String onlyOnTwoDisks = register();
        nodes.kill("n2");
        nodes.kill("n1");
        Path segment = lastSegment("n2");
        // Zero the file from the middle of the entry, so that it is indistinguishable from a torn write.
        byte[] bytes = Files.readAllBytes(segment);
        Arrays.fill(bytes, positionOf(onlyOnTwoDisks, segment), bytes.length, (byte) 0);
        Files.write(segment, bytes);

        nodes.start("n2");
        nodes.start("n3");

        await().atMost(WAIT_TIMEOUT).until(() -> observer.status("n3").isPresent());
        await().atMost(WAIT_TIMEOUT)
                .during(ELECTIONS)
                .untilAsserted(() -> assertThat(observer.status("n2")).hasValueSatisfying(status -> {
                    assertThat(observer.isRepairing("n2")).isTrue();
                    assertThat(status.getNotReadyReason()).contains("repairing");
                    assertThat(status.getHeader().getLeaderId()).isEmpty();
                }));
        nodes.start("n1");
        observer.awaitReady();
        assertThat(observer.isRepairing("n2")).isFalse();
        observer.awaitLeader(client, "n2");
    }

    @Test
    @LongForm
    void aNodeThatKnowsItsFormerLastEntryIsRepairedWithOnePeer() throws IOException {
        observer.awaitLeader(client, "n1");
        String damaged = register();
        nodes.kill("n3");
        register();
        nodes.kill("n2");
        RaftStorageInspector.flipBit(lastSegment("n2"), positionOf(damaged, lastSegment("n2")));
        RaftStorageInspector.flipBit(files("n2").group().resolve("current/raft-meta"), 60);
        Files.delete(files("n2").group().resolve("current/raft-meta.conf"));
        Files.delete(nodes.dataDirectory("n2").resolve("node.properties"));
        await().atMost(WAIT_TIMEOUT)
                .until(() -> observer.status("n1")
                        .filter(status -> status.getHeader().getLeaderId().isEmpty())
                        .isPresent());

        nodes.start("n2");

        await().atMost(WAIT_TIMEOUT)
                .until(() ->
                        observer.status("n2").filter(StatusResponse::getReady).isPresent());
        nodes.start("n3");
    }

    @Test
    void aNodeThatLostItsWholeLogIsRepairedByTheSameLeader() throws IOException {
        register();
        String leader = observer.awaitLeader();
        String follower = leader.equals("n3") ? "n2" : "n3";
        nodes.kill(follower);
        for (Path segment : files(follower).segments()) {
            Files.delete(segment);
        }

        nodes.start(follower);

        observer.awaitReady();
        assertThat(nodes.log(follower)).contains("The Raft storage is damaged", "Repaired the Raft log");
    }

    /** Registers an instance whose log entry spans several disk sectors, and returns its id. */
    private String register() {
        String id = "written-" + registered++;
        client.register(InstanceSpec.of(InstanceKey.of("written", id))
                .withMetadata("note", "x".repeat(2_000))
                .withLease(LeasePolicy.withoutTtl()));
        return id;
    }

    private RaftStorageInspector files(String id) {
        return new RaftStorageInspector(nodes.dataDirectory(id));
    }

    private Path lastSegment(String id) {
        List<Path> segments = files(id).segments();
        return segments.get(segments.size() - 1);
    }

    private static int positionOf(String text, Path file) throws IOException {
        int position = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(text);
        assertThat(position).as("%s in %s", text, file).isPositive();
        return position;
    }
}
