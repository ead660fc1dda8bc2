package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Detects a failing {@link Rehearsal}. No other test would, because nodes also start silently without a class archive. */
class ClassArchiveClusterTest {
    @Test
    void aNodeTakesItsClassesFromTheArchive(@TempDir Path directory) throws Exception {
        NodeCommand nodes = new NodeCommand(directory);
        ProcessBuilder node = nodes.command(Main.class, "--version");
        node.command().add(1, "-verbose:class");

        nodes.end(node.redirectOutput(nodes.output().toFile()).start());

        assertThat(nodes.output())
                .content()
                .as("see target/dist/node-*.jsa.log")
                .contains(Version.class.getName() + " source: shared objects file");
    }
}
