package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.serviceregistry.node.config.section.ConfigKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the files in {@code cluster-config} load, and are consistent with the loader's defaults and with each other. */
class ExampleConfigsTest {
    private static final Path EXAMPLES = Path.of("..", "cluster-config");

    @Test
    void referenceFileListsEveryKeyWithItsDefault() throws IOException {
        JsonNode root = new YAMLMapper().readTree(Files.readString(EXAMPLES.resolve("node.yaml")));
        List<String> written = new ArrayList<>();
        root.properties()
                .forEach(section -> section.getValue().properties().forEach(field -> {
                    String key = section.getKey() + "." + field.getKey();
                    written.add(key);
                    if (!ConfigKeys.isRequired(key)) {
                        assertThat(field.getValue().asText()).as(key).isEqualTo(ConfigKeys.DEFAULTS.get(key));
                    }
                }));

        assertThat(written).containsExactlyElementsOf(ConfigKeys.DEFAULTS.keySet());
        assertThat(NodeConfigLoader.load(EXAMPLES.resolve("node.yaml"), Map.of()))
                .isNotNull();
    }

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
