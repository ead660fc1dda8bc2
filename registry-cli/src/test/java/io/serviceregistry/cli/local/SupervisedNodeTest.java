package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.PortOffsets;
import io.serviceregistry.cli.time.PollingDeadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the supervisor script with real processes and signals. A stub launcher that waits or exits replaces the node. */
class SupervisedNodeTest {

    private static final int PORT_OFFSET = PortOffsets.reserve();

    /** A restart policy without backoff. */
    private static final RestartPolicy NO_BACKOFF =
            new RestartPolicy(2, Duration.ofMinutes(5), Duration.ZERO, Duration.ZERO);

    @TempDir
    Path temporary = Path.of("");

    private final ManualClock clock = ManualClock.forRealProcesses();
    private Path root = Path.of("");

    @BeforeEach
    void createFolderWithShellMetacharacters() throws IOException {
        root = Files.createDirectories(temporary.resolve("it's \"one\" $HOME"));
        Files.createDirectories(root.resolve("dist"));
    }

    @AfterEach
    void stopNodes() {
        cluster().stopAll();
    }

    @Test
    void aNodeThatIsKilledFromOutsideIsStartedAgain() throws IOException {
        LocalNodeProcess node = start(waiting(), NO_BACKOFF);
        assertThat(node.state()).isEqualTo(LocalNodeProcess.State.RUNNING);
        long before = pid(node);
        ProcessHandle.of(before).orElseThrow().destroyForcibly();
        await(() -> node.findProcess().filter(found -> found.pid() != before).isPresent());
        assertThat(node.isSupervised()).isTrue();
        await(() -> node.findSupervisorState().equals(Optional.of(new SupervisorState(1, "137", false))));
    }

    @Test
    void aNodeThatIsKilledByCommandStaysStopped() throws IOException {
        LocalNodeProcess node = start(waiting(), NO_BACKOFF);
        assertThat(cluster().kill(node.node())).isTrue();
        assertThat(node.isFullyStopped()).isTrue();
        assertThat(cluster().kill(node.node())).isFalse();
        assertThat(Files.readAllLines(node.log()).stream().filter("begun"::equals))
                .as("starts")
                .hasSizeLessThanOrEqualTo(1);
        assertThat(start(waiting(), NO_BACKOFF).state()).isEqualTo(LocalNodeProcess.State.RUNNING);
        assertThat(node.findSupervisorState()).contains(new SupervisorState(0, "", false));
    }

    @Test
    void stopAllAlsoStopsTheSupervisors() throws IOException {
        LocalNodeProcess node = start(waiting(), NO_BACKOFF);
        assertThat(cluster().stopAll()).isEqualTo(new LocalCluster.StopReport(List.of("n1"), List.of()));
        assertThat(node.isFullyStopped()).isTrue();
    }

    @Test
    void aNodeCanBeStoppedDuringBackoff() throws IOException {
        RestartPolicy longBackoff =
                new RestartPolicy(9, Duration.ofMinutes(5), Duration.ofHours(1), Duration.ofHours(1));
        LocalNodeProcess node = start(java("exit 70"), longBackoff);
        await(() -> node.state() == LocalNodeProcess.State.STOPPED && node.isSupervised());
        assertThat(cluster().kill(node.node())).isTrue();
        assertThat(node.isFullyStopped()).isTrue();
    }

    @Test
    void pausesAndResumesAsWithoutASupervisor() throws IOException {
        LocalNodeProcess node = start(waiting(), NO_BACKOFF);
        long before = pid(node);
        assertThat(cluster().pause(node.node())).isTrue();
        assertThat(node.state()).isEqualTo(LocalNodeProcess.State.PAUSED);
        assertThat(cluster().resume(node.node())).isTrue();
        assertThat(pid(node)).isEqualTo(before);
    }

    @Test
    void stopsRestartingACrashLoopingNode() throws IOException {
        LocalNodeProcess node = start(java("echo again; exit 70"), NO_BACKOFF);
        await(node::isFullyStopped);
        assertThat(node.findSupervisorState()).contains(new SupervisorState(2, "70", true));
        assertThat(node.log()).hasContent("again\nagain\nagain\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 10, 12, 75})
    void doesNotRestartAfterACleanExitOrPermanentFailure(int exitCode) throws IOException {
        LocalNodeProcess node = start(java("exit " + exitCode), NO_BACKOFF);
        await(node::isFullyStopped);
        assertThat(node.findSupervisorState()).contains(new SupervisorState(0, Integer.toString(exitCode), false));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 11, 13, 70, 71, 72, 73, 74})
    void restartsAfterARecoverableFailure(int exitCode) throws IOException {
        LocalNodeProcess node = start(
                java("exit " + exitCode), new RestartPolicy(1, NO_BACKOFF.window(), Duration.ZERO, Duration.ZERO));
        await(node::isFullyStopped);
        assertThat(node.findSupervisorState()).contains(new SupervisorState(1, Integer.toString(exitCode), true));
    }

    @Test
    void aNodeCanBeStoppedAfterItsSupervisorIsKilled() throws IOException {
        LocalNodeProcess node = start(waiting(), NO_BACKOFF);
        ProcessHandle.of(pid(node)).flatMap(ProcessHandle::parent).orElseThrow().destroyForcibly();
        await(() -> !node.isSupervised());
        assertThat(node.state()).isEqualTo(LocalNodeProcess.State.RUNNING);
        assertThat(cluster().stopAll().stopped()).containsExactly("n1");
        assertThat(node.isFullyStopped()).isTrue();
    }

    private LocalNodeProcess start(NodeCommandLine jvm, RestartPolicy supervision) {
        LocalCluster cluster = cluster();
        List<LocalNode> first = cluster.spec().nodes().subList(0, 1);
        return cluster.start(first, jvm, root.resolve("dist"), Optional.of(supervision))
                .get(0);
    }

    private LocalCluster cluster() {
        return LocalCluster.findOrCreate(
                new LocalClusterFolder(root.resolve("cluster")), new LocalClusterSpec(3, PORT_OFFSET), clock);
    }

    private static long pid(LocalNodeProcess node) {
        return node.findProcess().orElseThrow().pid();
    }

    private NodeCommandLine waiting() throws IOException {
        return java("echo begun; for last; do :; done; exec tail -f \"$last\"");
    }

    /** Creates a stub launcher that runs a script and ignores its arguments, which stay visible on its command line. */
    private NodeCommandLine java(String script) throws IOException {
        return new NodeCommandLine(root, Files.writeString(root.resolve("launcher"), script + "\n"));
    }

    private void await(BooleanSupplier condition) {
        assertThat(PollingDeadline.of(clock, Duration.ofMinutes(5), Duration.ofMillis(50))
                        .await(condition))
                .isTrue();
    }
}
