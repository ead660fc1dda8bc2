package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import io.serviceregistry.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what an operator sees after starting a node on the wrong data directory. The fault scenario "operator" checks the histories. */
class WrongDirectoryClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private InProcessCluster nodes;
    private ClusterHttpClient http;
    private volatile boolean identifiesDirectories = true;
    private volatile String membership = "auto-replace: true";

    @AfterEach
    void stop() throws Exception {
        nodes.close();
    }

    @Test
    void aSupersededDirectoryIsRefusedAndItsSuccessorCanLead() throws Exception {
        start();
        replaceN2();

        assertRefused("superseded");

        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            nodes.admin(nodes.status("n1").getHeader().getLeaderId())
                    .transferLeadership(TransferLeadershipRequest.newBuilder()
                            .setNodeId("n2")
                            .build());
            assertThat(nodes.status("n1").getHeader().getLeaderId()).isEqualTo("n2");
        });
        assertThat(http.ok("GET", "n3", "/v1/members", "").toString()).doesNotContain("n2@");
    }

    @Test
    @LongForm
    void aDirectoryThatWasReplacedBeforeTheUpgradeIsRefused() throws Exception {
        identifiesDirectories = false;
        start();
        replaceN2();
        assertThat(directory.resolve("n1/voters.properties")).content().doesNotContain("directory.n2");
        identifiesDirectories = true;
        for (String id : nodes.ids()) {
            nodes.stop(id);
            nodes.start(id);
            awaitReady(id);
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(directory.resolve("n1/voters.properties"))
                        .content()
                        .contains("directory.n2"));

        assertRefused("superseded");
    }

    @Test
    @LongForm
    void oneNodeCanForbidASecondBootstrapAndTwoBootstrapsDoNotMix() throws Exception {
        start();
        nodes.stopAll();
        Files.move(directory.resolve("n2"), directory.resolve("wrong"));
        nodes.wipe("n1");
        nodes.wipe("n3");
        membership = "allow-bootstrap: false";
        nodes.startAsync("n1");
        awaitResponse("n1", "/readyz", "registryctl cluster bootstrap");
        membership = "";
        nodes.others("n1").forEach(nodes::startAsync);
        awaitResponse("n3", "/readyz", "registryctl cluster bootstrap");

        nodes.stopWaitingNodes();
        nodes.ids().forEach(nodes::startAsync);
        nodes.ids().forEach(this::awaitReady);

        assertRefused("another bootstrap");
    }

    private void start() throws Exception {
        NodeTestHooks hooks = new NodeTestHooks() {
            @Override
            public boolean identifiesDirectories() {
                return identifiesDirectories;
            }
        };
        nodes = new InProcessCluster(
                3,
                directory,
                id -> InProcessCluster.QUICK_STOP + "membership: {" + membership + "}\n",
                id -> hooks,
                InProcessCluster.CLUSTER_ID,
                Optional.empty());
        http = new ClusterHttpClient(nodes);
        awaitReady("n1");
    }

    private void replaceN2() throws IOException {
        nodes.stop("n2");
        Files.move(directory.resolve("n2"), directory.resolve("wrong"));
        nodes.startAsync("n2");
        awaitReady("n2");
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(directory.resolve("n2/membership.properties"))
                        .content()
                        .doesNotContain("replacing"));
    }

    /** Starts n2 on the directory "wrong", checks the refusal, and returns n2 to its own directory. */
    private void assertRefused(String cause) throws Exception {
        nodes.stop("n2");
        swapDirectories();
        Map<Path, Integer> before = checksums();
        nodes.startAsync("n2");

        awaitResponse("n2", "/readyz", cause, "registryctl members replace n2");
        assertThat(http.status("GET", "n2", "/discover/payments", "")).isEqualTo(503);
        awaitResponse("n1", "/v1/members", cause);
        awaitResponse("n1", "/metrics", "registry_cluster_rejected_nodes 1");
        nodes.others("n2").forEach(this::awaitReady);
        nodes.stopWaitingNodes();
        assertThat(Files.deleteIfExists(directory.resolve("n2/start.refused")))
                .as("the refusal is stored")
                .isEqualTo(cause.equals("superseded"));
        assertThat(checksums()).isEqualTo(before);

        swapDirectories();
        nodes.start("n2");
        awaitReady("n2");
        awaitResponse("n1", "/metrics", "registry_cluster_rejected_nodes 0");
        assertThat(nodes.faults()).allMatch(fault -> fault.startsWith("START_FAILED"));
    }

    private void swapDirectories() throws IOException {
        Files.move(directory.resolve("n2"), directory.resolve("swapped"));
        Files.move(directory.resolve("wrong"), directory.resolve("n2"));
        Files.move(directory.resolve("swapped"), directory.resolve("wrong"));
    }

    private Map<Path, Integer> checksums() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("n2"))) {
            return files.filter(Files::isRegularFile)
                    .collect(Collectors.toMap(
                            file -> file, file -> Arrays.hashCode(Unchecked.get(() -> Files.readAllBytes(file)))));
        }
    }

    private void awaitReady(String id) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> nodes.isRunning(id) && http.status("GET", id, "/readyz", "") == 200);
    }

    private void awaitResponse(String id, String path, String... texts) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(
                        () -> assertThat(http.send("GET", id, path, "").body()).contains(texts));
    }
}
