package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes start without an archive too, and say nothing: only this notices a {@link Rehearsal} that fails. */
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
