package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.PortOffsets;
import io.serviceregistry.cli.time.PollingDeadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests process management with real processes. A stub launcher that only waits replaces the node. */
class LocalClusterTest {

    private static final int PORT_OFFSET = PortOffsets.reserve();

    private static final Optional<RestartPolicy> NOT_SUPERVISED = Optional.empty();

    @TempDir
    Path temporary = Path.of("");

    private final ManualClock clock = ManualClock.forRealProcesses();
    private Path distribution = Path.of("");
    private LocalClusterFolder folder = new LocalClusterFolder(Path.of(""));

    @BeforeEach
    void createDistributionAndStubLauncher() throws IOException {
        distribution = Files.createDirectories(temporary.resolve("dist"));
        Files.writeString(distribution.resolve("node.jar"), "jar");
        folder = new LocalClusterFolder(temporary.resolve("cluster"));
        java("waiting", "for last; do :; done; exec tail -f \"$last\"");
    }

    @AfterEach
    void stopNodes() {
        LocalCluster.find(folder, clock).ifPresent(LocalCluster::stopAll);
    }

    @Test
    void startsOnlyStoppedNodes() {
        LocalCluster cluster = cluster();
        assertThat(start(cluster)).hasSize(3);
        assertThat(states(cluster)).containsOnly(LocalNodeProcess.State.RUNNING);
        assertThat(start(cluster)).isEmpty();

        LocalNode second = node(cluster, 2);
        assertThat(cluster.kill(second)).isTrue();
        assertThat(cluster.kill(second)).isFalse();
        assertThat(cluster.process(second).state()).isEqualTo(LocalNodeProcess.State.STOPPED);
        assertThat(start(cluster)).extracting(process -> process.node().id()).containsExactly("n2");
    }

    @Test
    void resumeAndStartBothContinueAPausedNode() {
        LocalCluster cluster = cluster();
        start(cluster);
        LocalNode first = node(cluster, 1);
        assertThat(cluster.pause(first)).isTrue();
        assertThat(cluster.process(first).state()).isEqualTo(LocalNodeProcess.State.PAUSED);
        assertThat(cluster.resume(first)).isTrue();
        assertThat(cluster.process(first).state()).isEqualTo(LocalNodeProcess.State.RUNNING);
        cluster.pause(first);
        assertThat(start(cluster)).isEmpty();
        assertThat(cluster.process(first).state()).isEqualTo(LocalNodeProcess.State.RUNNING);
    }

    @Test
    void stopsAllNodesIncludingPausedOnes() {
        LocalCluster cluster = cluster();
        start(cluster);
        cluster.pause(node(cluster, 3));
        LocalCluster.StopReport report = cluster.stopAll();
        assertThat(report.stopped()).containsExactly("n1", "n2", "n3");
        assertThat(report.killed()).isEmpty();
        assertThat(states(cluster)).containsOnly(LocalNodeProcess.State.STOPPED);
        assertThat(cluster.stopAll().stopped()).isEmpty();
    }

    @Test
    void killsANodeThatDoesNotStopInTime() throws IOException {
        LocalCluster cluster = cluster();
        NodeCommandLine ignoresSigterm = java("stubborn", "trap '' TERM; echo deaf; while :; do sleep 0.2; done");
        LocalNodeProcess process = start(cluster, ignoresSigterm).get(0);
        await(() -> Files.exists(process.log()) && !process.lastOutput(1).isEmpty());
        LocalCluster.StopReport report = cluster.stopAll();
        assertThat(report.killed()).containsExactly("n1");
        assertThat(states(cluster)).containsOnly(LocalNodeProcess.State.STOPPED);
    }

    @Test
    void aNodeRunsFromJarsThatABuildCannotReplace() throws IOException {
        LocalCluster cluster = cluster();
        start(cluster);
        Files.delete(distribution.resolve("node.jar"));
        assertThat(folder.of(node(cluster, 1)).lib().resolve("node.jar")).hasContent("jar");
    }

    @Test
    void aBusyPortStartsNoNodeAndIsNamed() throws IOException {
        LocalCluster cluster = cluster();
        try (ServerSocket busy = new ServerSocket(7_403 + PORT_OFFSET, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThatThrownBy(() -> start(cluster))
                    .isInstanceOf(LocalClusterException.class)
                    .hasMessageContaining("port " + busy.getLocalPort() + " (gRPC of n3) is in use");
        }
        assertThat(states(cluster)).containsOnly(LocalNodeProcess.State.STOPPED);
    }

    @Test
    void lastOutputPrefersStandardError() throws IOException {
        LocalCluster cluster = cluster();
        NodeCommandLine failing = java("failing", "echo starting; echo 'data-dir: not writable' >&2; exit 5");
        LocalNodeProcess process = start(cluster, failing).get(0);
        await(process::isFullyStopped);
        assertThat(process.lastOutput(3)).containsExactly("data-dir: not writable");
    }

    @Test
    void specIsFixedOnceANodeWasStarted() {
        LocalCluster other = LocalCluster.findOrCreate(folder, new LocalClusterSpec(5, PORT_OFFSET), clock);
        assertThat(other.spec().nodeCount()).isEqualTo(5);
        start(cluster());
        assertThatThrownBy(() -> LocalCluster.findOrCreate(folder, new LocalClusterSpec(5, PORT_OFFSET), clock))
                .isInstanceOf(LocalClusterException.class)
                .hasMessageContaining("has 3 nodes")
                .hasMessageContaining("--delete-data");
    }

    @Test
    void replicasAreAddedAndRemovedWhileTheVotersRun() {
        start(cluster());
        LocalClusterSpec two = cluster().spec().withReplicas(2);
        LocalCluster grown = LocalCluster.findOrCreate(folder, two, clock);
        List<LocalNodeProcess> added = grown.start(two.allNodes(), jvm("waiting"), distribution, NOT_SUPERVISED);
        assertThat(added).map(process -> process.node().id()).containsExactly("r1", "r2");
        assertThat(folder.of(added.get(0).node()).config())
                .content()
                .contains("role: replica", ":" + (7_406 + PORT_OFFSET));

        LocalCluster shrunk = LocalCluster.findOrCreate(folder, two.withReplicas(1), clock);
        assertThat(folder.findSpec()).contains(two.withReplicas(1));
        assertThat(folder.of(added.get(1).node()).root()).doesNotExist();
        assertThat(shrunk.stopAll().stopped()).containsExactly("n1", "n2", "n3", "r1");
        shrunk.delete();
        assertThat(folder.root()).doesNotExist();
    }

    @Test
    void lockExcludesASecondCommand() {
        LocalCluster cluster = cluster();
        try (LocalClusterFileLock held = LocalClusterFileLock.acquire(folder)) {
            assertThatThrownBy(cluster::stopAll)
                    .isInstanceOf(LocalClusterException.class)
                    .hasMessageContaining("another registryctl");
        }
    }

    @Test
    void deletesOnlyAStoppedCluster() {
        LocalCluster cluster = cluster();
        start(cluster);
        assertThatThrownBy(cluster::delete)
                .isInstanceOf(LocalClusterException.class)
                .hasMessageContaining("is running");
        cluster.stopAll();
        cluster.delete();
        assertThat(folder.root()).doesNotExist();
    }

    private void await(BooleanSupplier condition) {
        assertThat(PollingDeadline.of(clock, Duration.ofMinutes(5), Duration.ofMillis(50))
                        .await(condition))
                .isTrue();
    }

    private LocalCluster cluster() {
        return LocalCluster.findOrCreate(folder, new LocalClusterSpec(3, PORT_OFFSET), clock);
    }

    private List<LocalNodeProcess> start(LocalCluster cluster) {
        return cluster.start(cluster.spec().nodes(), jvm("waiting"), distribution, NOT_SUPERVISED);
    }

    private List<LocalNodeProcess> start(LocalCluster cluster, NodeCommandLine jvm) {
        return cluster.start(List.of(node(cluster, 1)), jvm, distribution, NOT_SUPERVISED);
    }

    /** Creates a stub launcher that runs a script and ignores its arguments, which stay visible on its command line. */
    private NodeCommandLine java(String name, String script) throws IOException {
        Files.writeString(temporary.resolve(name), script + "\n");
        return jvm(name);
    }

    private NodeCommandLine jvm(String name) {
        return new NodeCommandLine(temporary, temporary.resolve(name));
    }

    private static LocalNode node(LocalCluster cluster, int number) {
        return cluster.spec().nodes().get(number - 1);
    }

    private static Set<LocalNodeProcess.State> states(LocalCluster cluster) {
        return Set.copyOf(
                cluster.processes().stream().map(LocalNodeProcess::state).toList());
    }
}
