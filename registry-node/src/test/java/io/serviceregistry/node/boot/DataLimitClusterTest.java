package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeJvmCommand;
import io.serviceregistry.testkit.NodeProcesses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills a node that has default limits and a heap of 128 MiB. {@code FullHeapClusterTest} fills a cluster in many more ways. */
class DataLimitClusterTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final String CONSUL = "/v1/agent/service/register";
    private static final String QUOTA = "/v1/namespaces/default/quota";

    private String address = "";

    @Test
    void rejectsGrowthInEveryProtocolUntilDataIsRemoved(@TempDir Path directory) throws Exception {
        NodeJvmCommand java = NodeJvmCommand.forTests().plusFlags(List.of("-Xmx128m"));
        try (NodeProcesses nodes =
                new NodeProcesses("test", 1, directory, java, NodeEnvironment.LOOPBACK) {}.withHttp(1)
                        .withSettings(id -> "consul: {enabled: true}\neureka: {enabled: true}\n")
                        .startAndAwait()) {
            address = nodes.member("n1").http();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .untilAsserted(() -> assertThat(call("GET", "/metrics", ""))
                            .containsPattern("registry_data_max_size_bytes 3\\.\\d+E7"));

            assertThat(fill(i -> call("PUT", CONSUL, large(i))))
                    .startsWith("429 the registry has reached its limit of")
                    .contains("largest services: default/workflow");
            assertThat(fill(i -> call("POST", "/eureka/apps/OTHER", eureka(i))))
                    .startsWith("429")
                    .contains("limits.max-data-size");
            assertThat(fill(this::register)).startsWith("429").contains("REGISTRY_FULL", "DATA_SIZE");
            assertThat(call("PUT", CONSUL, large(0))).startsWith("200");
            assertThat(call("GET", "/v1/health/service/workflow?tag=none", "")).startsWith("200");

            assertThat(call("PUT", "/v1/agent/service/deregister/w0", "")).startsWith("200");
            assertThat(call("PUT", QUOTA, "{\"max_instances\": 7}")).startsWith("200");
            assertThat(register(-1)).contains("quota of 7 instances");
            assertThat(call("GET", "/metrics", ""))
                    .contains("registry_namespace_quota_limit{quota_namespace=\"default\",resource=\"instances\"} 7");
            assertThat(call("PUT", QUOTA, "")).startsWith("400").contains("0 removes the quota");
            assertThat(call("PUT", QUOTA, "{\"max_instances\": 0}")).startsWith("200");
            assertThat(register(-1)).startsWith("200");
        }
    }

    /** Returns the first response that is not a success. */
    private static String fill(IntFunction<String> write) {
        return IntStream.range(0, 5_000)
                .mapToObj(write)
                .filter(response -> !response.startsWith("2"))
                .findFirst()
                .orElseThrow();
    }

    private String register(int i) {
        return call(
                "POST",
                "/v1/namespaces/default/services/small/instances",
                "{\"instance\": {\"key\": {\"instance_id\": \"i%d\"}}}".formatted(i));
    }

    private static String large(int i) {
        return "{\"Name\": \"workflow\", \"ID\": \"w%d\", \"Address\": \"10.0.0.1\", \"Tags\": [\"%d%s\"]}"
                .formatted(i, i, "x".repeat(60_000));
    }

    private static String eureka(int i) {
        return """
            {"instance": {"instanceId": "e%d", "app": "OTHER", "hostName": "h", "ipAddr": "10.0.0.2", "status": "UP",
              "metadata": {"k": "%s"}, "dataCenterInfo": {"name": "MyOwn"}}}""".formatted(i, "x".repeat(4_000));
    }

    private String call(String method, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response =
                HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
        return response.statusCode() + " " + response.body();
    }
}
