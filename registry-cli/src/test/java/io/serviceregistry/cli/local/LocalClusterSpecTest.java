package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalClusterSpecTest {

    @TempDir
    Path temporary = Path.of("");

    @Test
    void fiveNodesHaveFiveOfEachPort() {
        LocalClusterSpec spec = new LocalClusterSpec(5, 0);
        assertThat(spec.nodes()).extracting(LocalNode::id).containsExactly("n1", "n2", "n3", "n4", "n5");
        LocalNode last = spec.findNode("n5").orElseThrow();
        assertThat(last.grpcAddress()).isEqualTo("127.0.0.1:7405");
        assertThat(last.ports()).isEqualTo(Map.of("gRPC", 7405, "HTTP", 7505, "node to node", 7705, "Raft", 7605));
        assertThat(spec.findNode("n6")).isEmpty();
    }

    @Test
    void anOffsetMovesEveryPort() {
        assertThat(new LocalClusterSpec(3, 1000).nodes().get(0).ports().values())
                .containsExactly(8401, 8501, 8701, 8601);
    }

    @Test
    void rejectsAnEvenNumberOfNodes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LocalClusterSpec(4, 0))
                .withMessageContaining("3 or 5");
        assertThatIllegalArgumentException().isThrownBy(() -> new LocalClusterSpec(3, 60_000));
    }

    @Test
    void savedSpecIsReadBack() {
        LocalClusterFolder folder = new LocalClusterFolder(temporary.resolve("cluster"));
        assertThat(folder.findSpec()).isEmpty();
        folder.create(new LocalClusterSpec(5, 20));
        assertThat(folder.findSpec()).contains(new LocalClusterSpec(5, 20));
        folder.create(new LocalClusterSpec(3, 0).withClusterId("local-1a").withPortOffset(10));
        assertThat(folder.findSpec()).contains(new LocalClusterSpec(3, 10).withClusterId("local-1a"));
        folder.create(new LocalClusterSpec(3, 0).withAllApis(true).withPortOffset(10));
        assertThat(folder.findSpec().orElseThrow().allApis()).isTrue();
    }

    @Test
    void specWithoutClusterIdUsesTheDefault() throws IOException {
        Files.writeString(temporary.resolve("cluster.properties"), "nodes=3\nport-offset=0\n");
        assertThat(new LocalClusterFolder(temporary).findSpec())
                .contains(new LocalClusterSpec(3, 0).withClusterId("local"));
    }

    @Test
    void corruptSpecIsAnErrorInsteadOfAbsent() throws IOException {
        Files.writeString(temporary.resolve("cluster.properties"), "nodes=three\n");
        assertThatThrownBy(() -> new LocalClusterFolder(temporary).findSpec())
                .isInstanceOf(LocalClusterException.class)
                .hasMessageContaining("damaged")
                .hasMessageContaining("three");
    }

    @Test
    void deletePreservesUnrelatedFiles() throws IOException {
        LocalClusterSpec spec = new LocalClusterSpec(3, 0);
        LocalClusterFolder folder = new LocalClusterFolder(temporary.resolve("home"));
        folder.create(spec);
        Files.createDirectories(folder.of(spec.nodes().get(0)).data());
        Files.writeString(folder.of(spec.nodes().get(0)).data().resolve("log"), "x");
        Path letters = Files.writeString(folder.root().resolve("letters.txt"), "dear");

        folder.delete(spec);

        assertThat(folder.root()).isDirectoryContaining(letters::equals);
        assertThat(folder.root().resolve("n1")).doesNotExist();
        assertThat(folder.findSpec()).isEmpty();
    }

    @Test
    void deleteRemovesAnEmptyFolder() {
        LocalClusterFolder folder = new LocalClusterFolder(temporary.resolve("home"));
        folder.create(new LocalClusterSpec(3, 0));
        folder.delete(new LocalClusterSpec(3, 0));
        assertThat(folder.root()).doesNotExist();
    }
}
