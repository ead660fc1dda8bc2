package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node uses configuration values verbatim that YAML 1.1 would convert, such as {@code 1.10} and {@code 010}. */
class TypedConfigClusterTest {
    @Test
    void usesConfigurationValuesVerbatim(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.find(5);
        String yaml = """
                cluster:
                  id: 1.10
                  members: [{id: 01, grpc: "127.0.0.1:%d", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d", http: "127.0.0.1:%d"}]
                node: {id: 01, data-dir: "%s"}
                eureka: {enabled: yes, port: 0%d, namespace: 010}
                checks: {allow: [loopback, nodes]}
                audit: {file: off}
                """.formatted(ports.get(0), ports.get(1), ports.get(2), ports.get(3), directory, ports.get(4));
        Node node = Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler());
        try {
            EurekaTestClient eureka = new EurekaTestClient("http://127.0.0.1:" + ports.get(4) + "/eureka");
            // A new cluster responds with 503 until it has raised its feature level.
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> eureka.register("ORDERS/a", ""));

            assertThat(new EurekaTestClient("http://127.0.0.1:" + ports.get(3))
                            .status("GET", "/v1/namespaces/010/services/orders/instances/a"))
                    .isEqualTo(200);
        } finally {
            node.stop();
        }
        assertThat(directory.resolve("node.properties")).content().contains("cluster.id=1.10", "node.id=01");
        assertThat(List.of(directory.resolve("audit.log"), Path.of("off"), Path.of("false")))
                .allSatisfy(file -> assertThat(file).doesNotExist());
    }
}
