package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.NodeProcessRunner.ExitResult;
import io.serviceregistry.node.datadir.DataDirectory;
import io.serviceregistry.node.fault.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node process that fails to start prints the cause in one line and exits with the matching code. */
class StartupFailureClusterTest {
    @TempDir
    private Path directory;

    @Test
    void failsIfTheConfigurationIsMissing() throws Exception {
        assertStartFails(start(directory.resolve("none.yaml")), ExitCode.CONFIG, "none.yaml", "cannot be read");
    }

    @Test
    void failsOnAnUnknownKey() throws Exception {
        assertStartFails(
                start(config("data", "raft:\n  election-timeout: 1s\n")), ExitCode.CONFIG, "raft.election-timeout");
    }

    @Test
    void failsOnAValueOutOfRange() throws Exception {
        assertStartFails(start(config("data", "lease:\n  tick: 1h\n")), ExitCode.CONFIG, "lease.tick", "1h", "500ms");
    }

    @Test
    void failsOnANonAsciiPathInAnAsciiLocale() throws Exception {
        Path config = config("data", "");
        Files.writeString(config, Files.readString(config).replace("/data", "/M\u00fcller"));
        ProcessBuilder node = nodes().command(Main.class, "--config", config.toString())
                .redirectOutput(nodes().output().toFile());
        node.environment().put("LC_ALL", "C");
        assertStartFails(
                nodes().awaitExit(node.start()),
                ExitCode.CONFIG,
                "node.data-dir",
                "M\u00fcller\"",
                "start Java with LC_ALL=C.UTF-8");
    }

    @Test
    void failsIfAPortIsInUse() throws Exception {
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            for (int index = 0; index < 3; index++) {
                List<Integer> ports = FreePorts.find(3);
                ports.set(index, busy.getLocalPort());
                assertStartFails(
                        start(nodes().config("data-" + index, ports, "")),
                        ExitCode.PORT_BUSY,
                        Integer.toString(busy.getLocalPort()),
                        "free port");
            }
        }
    }

    @Test
    void failsIfTheDataDirectoryCannotBeCreated() throws Exception {
        // Blocks the path with a file, because file permissions do not restrict root.
        Files.writeString(directory.resolve("data"), "a file");
        assertStartFails(start(config("data", "")), ExitCode.DATA_DIRECTORY, "node.data-dir", "cannot be written");
    }

    @Test
    void failsOnTheDataDirectoryOfAnotherCluster() throws Exception {
        Path data = directory.resolve("data");
        DataDirectory.open(data, "another", "n1").close();
        assertStartFails(start(config("data", "")), ExitCode.DATA_DIRECTORY, "cluster.id 'another', not 'test'");
    }

    @Test
    void failsOnTheDataDirectoryOfAnotherNode() throws Exception {
        DataDirectory.open(directory.resolve("data"), "test", "n7").close();
        assertStartFails(start(config("data", "")), ExitCode.DATA_DIRECTORY, "node.id 'n7', not 'n1'");
    }

    @Test
    void failsIfTheDataDirectoryIsInUse() throws Exception {
        DataDirectory locked = DataDirectory.open(directory.resolve("data"), "test", "n1");
        assertStartFails(start(config("data", "")), ExitCode.DATA_DIRECTORY, "in use by another process");
        locked.close();
    }

    @Test
    void exportFailsWithoutALogOrWhileTheNodeRuns() throws Exception {
        String file = directory.resolve("exported").toString();
        Path config = config("data", "");
        assertStartFails(
                nodes().run("--config", config.toString(), "--export-log", file),
                ExitCode.DATA_DIRECTORY,
                "has no log");
        DataDirectory locked = DataDirectory.open(directory.resolve("data"), "test", "n1");
        assertStartFails(
                nodes().run("--config", config.toString(), "--export-log", file),
                ExitCode.DATA_DIRECTORY,
                "in use by another process");
        locked.close();
    }

    @Test
    void failsIfTheRaftDirectoryIsLost() throws Exception {
        try (DataDirectory data = DataDirectory.open(directory.resolve("data"), "test", "n1")) {
            data.markLogCreated();
        }

        assertStartFails(
                start(config("data", "")), ExitCode.DATA_DIRECTORY, "has lost its directory raft", "members replace");
    }

    @Test
    void failsIfTheMembershipFileIsLost() throws Exception {
        try (DataDirectory data = DataDirectory.open(directory.resolve("data"), "test", "n1")) {
            Files.createDirectories(data.raft());
            data.markLogCreated();
        }

        assertStartFails(start(config("data", "")), ExitCode.DATA_DIRECTORY, "has lost membership.properties");
    }

    @Test
    void failsOnALogWithoutNodeProperties() throws Exception {
        Files.createDirectories(directory.resolve("data").resolve("raft"));
        assertStartFails(start(config("data", "")), ExitCode.DATA_DIRECTORY, "node.properties");
    }

    @Test
    void failsOnAnUnknownArgument() throws Exception {
        assertStartFails(nodes().run("--nonsense"), ExitCode.USAGE, "usage:");
    }

    private static void assertStartFails(ExitResult result, ExitCode code, String... words) {
        assertThat(result.errorLines()).as("one line for the operator").hasSize(1);
        assertThat(result.errorLines().get(0)).startsWith("registry-node: ").contains(words);
        assertThat(result.exitCode()).isEqualTo(code.number());
    }

    private Path config(String data, String more) throws IOException {
        return nodes().config(data, more);
    }

    private ExitResult start(Path config) throws IOException, InterruptedException {
        return nodes().run("--config", config.toString());
    }

    private NodeProcessRunner nodes() {
        return new NodeProcessRunner(directory);
    }
}
