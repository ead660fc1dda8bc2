package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigTexts.LEAST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Names that YAML reads as numbers or booleans unless they are in quotes. */
class MisreadNamesTest {
    static Stream<List<String>> misreadNames() {
        return Stream.of(
                List.of("id: local", "id: 1.10", "cluster.id: 1.10 without quotes is 1.1"),
                List.of("id: local", "id: 010", "cluster.id: 010 without quotes is 8"),
                List.of("id: local", "id: no", "cluster.id: no without quotes is false"),
                List.of("id: n1", "id: 01", "node.id: 01 without quotes is 1"),
                List.of("data-dir: data/n1", "data-dir: 2026_01", "node.data-dir: 2026_01 without quotes is 202601"));
    }

    @ParameterizedTest
    @MethodSource("misreadNames")
    void aNameThatYamlReadsAsSomethingElseIsToBeQuoted(List<String> row) {
        String yaml = LEAST.replace(row.get(0), row.get(1));
        assertThatThrownBy(() -> NodeConfigLoader.parse(yaml, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(row.get(2), "write it in quotes");
        String written = row.get(1).substring(row.get(1).indexOf(' ') + 1);
        String quoted = row.get(1).replace(written, '"' + written + '"');
        assertThat(NodeConfigLoader.parse(yaml.replace(row.get(1), quoted), Map.of())
                        .warnings())
                .isEmpty();
    }

    @Test
    void aNodeThatHasBegunUnderAMisreadNameGoesOnUnderIt(@TempDir Path directory) throws IOException {
        String yaml =
                LEAST.replace("local", "1.10").replace("id: n1", "id: 01").replace("data/n1", directory.toString());
        Path owner = directory.resolve("node.properties");
        Files.writeString(owner, "format=1\ncluster.id=1.1\nnode.id=1\n");

        NodeConfig config = NodeConfigLoader.parse(yaml, Map.of());
        assertThat(config.cluster().id()).isEqualTo("1.1");
        assertThat(config.self().id()).isEqualTo("1");
        assertThat(config.warnings())
                .hasSize(3)
                .anySatisfy(line -> assertThat(line).contains("cluster.id: 1.10", "write \"1.1\", in quotes"));

        Files.writeString(owner, "format=1\ncluster.id=1.10\nnode.id=1\n");
        assertThatThrownBy(() -> NodeConfigLoader.parse(yaml, Map.of())).hasMessageContaining("write it in quotes");
        assertThat(NodeConfigLoader.parse(
                                yaml,
                                Map.of(
                                        "REGISTRY_CLUSTER_ID", "1.10",
                                        "REGISTRY_NODE_ID", "1",
                                        "REGISTRY_CLUSTER_MEMBERS", "1=a:1,a:2,a:3"))
                        .warnings())
                .isEmpty();
    }
}
