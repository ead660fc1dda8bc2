package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Detects a failing {@link NodeCdsTrainingRun}. No other test would, because nodes also start silently without a class archive. */
class ClassArchiveClusterTest {
    @Test
    void aNodeLoadsItsClassesFromTheArchive(@TempDir Path directory) throws Exception {
        NodeProcessRunner nodes = new NodeProcessRunner(directory);
        ProcessBuilder node = nodes.command(Main.class, "--version");
        node.command().add(1, "-verbose:class");

        nodes.awaitExit(node.redirectOutput(nodes.output().toFile()).start());

        assertThat(nodes.output())
                .content()
                .as("see target/dist/node-*.jsa.log")
                .contains(NodeVersion.class.getName() + " source: shared objects file");
    }
}
