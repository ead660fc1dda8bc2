package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the files in {@code cluster-config} load, and are consistent with each other. */
class ExampleConfigsTest {
    private static final Path EXAMPLES = Path.of("..", "cluster-config");

    @Test
    void examplesOfOneClusterAgreeOnTheMembers() {
        for (Map.Entry<String, Integer> cluster :
                Map.of("three-nodes", 3, "five-nodes", 5).entrySet()) {
            List<NodeConfig> nodes = Stream.iterate(1, i -> i + 1)
                    .limit(cluster.getValue())
                    .map(i -> EXAMPLES.resolve(cluster.getKey()).resolve("n" + i + ".yaml"))
                    .map(file -> NodeConfigLoader.load(file, Map.of()))
                    .toList();
            assertThat(nodes)
                    .extracting(NodeConfig::cluster)
                    .containsOnly(nodes.get(0).cluster());
            assertThat(nodes).extracting(node -> node.node().id()).doesNotHaveDuplicates();
            assertThat(nodes.get(0).cluster().members())
                    .hasSize(cluster.getValue())
                    .allSatisfy(member -> assertThat(member.http()).isPresent());
        }
    }
}
