package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.NodeProcessRunner.ExitResult;
import io.serviceregistry.node.fault.ExitCode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node starts with the shipped example configuration, with only the ports overridden. */
class ShippedConfigurationClusterTest {
    @TempDir
    private Path directory;

    @Test
    void storesDataUnderTheWorkingDirectory() throws Exception {
        NodeProcessRunner nodes = new NodeProcessRunner(directory);
        Path shipped = Path.of("..", "cluster-config", "node.yaml").toAbsolutePath();
        ProcessBuilder command = nodes.command(Main.class, "--config", shipped.toString())
                .directory(directory.toFile())
                .redirectOutput(nodes.output().toFile());
        command.environment()
                .put(
                        "REGISTRY_CLUSTER_MEMBERS",
                        "n1=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
                                .formatted(FreePorts.find(4).toArray()));
        Process node = command.start();
        nodes.awaitListening(node);
        node.destroy();
        assertThat(nodes.awaitExit(node)).isEqualTo(new ExitResult(ExitCode.OK.number(), List.of()));
        assertThat(directory.resolve("data").resolve("n1")).isDirectoryContaining("glob:**/raft");
    }
}
