package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeJvmTest {

    private final NodeFolder folder = new NodeFolder(Path.of("/x/n1"));

    @Test
    void theOptimizingCompilerIsLeftOutOnFewProcessorsAlone() {
        assertThat(NodeJvm.compiler(4)).containsExactly("-XX:TieredStopAtLevel=1");
        assertThat(NodeJvm.compiler(5)).isEmpty();
    }

    @Test
    void theCommandEndsWithTheProgramAndItsConfiguration() {
        List<String> command = new NodeJvm(Path.of("/jdk")).command(folder);
        assertThat(command)
                .contains("/jdk/bin/java", "-Xms256m", "-Xmx512m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
                .endsWith("-cp", "/x/n1/lib/*", "io.serviceregistry.node.boot.Main", "--config", "/x/n1/node.yaml");
    }
}
