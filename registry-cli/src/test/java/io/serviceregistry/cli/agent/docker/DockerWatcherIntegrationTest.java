package io.serviceregistry.cli.agent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.InstanceDefinitionSet;
import io.serviceregistry.node.testkit.LongForm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DockerWatcherIntegrationTest {
    private final AtomicReference<InstanceDefinitionSet> latest =
            new AtomicReference<>(InstanceDefinitionSet.of(List.of(), List.of()));

    @Test
    @LongForm
    void theResultsThatComeFromDockerEndWhileItIsUnreachable(@TempDir Path folder) throws IOException {
        Path socket = folder.resolve("docker.sock");
        DockerWatcher watcher =
                new DockerWatcher(socket, "default", Duration.ofSeconds(1), latest::set, (incarnation, reason) -> {});
        try (watcher) {
            for (int outage = 0; outage < 2; outage++) {
                try (FakeDockerEngine docker = new FakeDockerEngine(socket)) {
                    docker.setContainers(containers());
                    awaitChecks("probed: tcp", "udp: ", "healthy: tcp docker=PASSING");
                }
                awaitChecks("probed: tcp", "udp: docker=CRITICAL", "healthy: tcp docker=CRITICAL");
            }
        }
    }

    @Test
    void aListWithTooManyTokensIsReportedAndRemovesNoInstance(@TempDir Path folder) throws IOException {
        Path socket = folder.resolve("docker.sock");
        try (FakeDockerEngine docker = new FakeDockerEngine(socket)) {
            docker.setContainers(containers());
            DockerWatcher watcher = new DockerWatcher(socket, "default", latest::set, (incarnation, reason) -> {});
            try (watcher) {
                awaitChecks("probed: tcp", "udp: ", "healthy: tcp docker=PASSING");

                docker.setContainers(new POJONode(new RawValue("[[" + "0,".repeat(3_000_000) + "0]]")));

                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(latest.get().toString()).contains("Token count"));
                assertThat(latest.get().instances()).hasSize(3);
            }
        }
    }

    private static JsonNode containers() {
        ArrayNode all = (ArrayNode) FakeDockerEngine.listOf(80, Map.of("registry.service", "probed"));
        all.add(FakeDockerEngine.listOf(80, Map.of("registry.service", "udp", "registry.port", "53/udp"))
                .get(0));
        ObjectNode healthy = (ObjectNode) FakeDockerEngine.listOf(80, Map.of("registry.service", "healthy"))
                .get(0);
        return all.add(healthy.put("Status", "Up 5 seconds (healthy)"));
    }

    private void awaitChecks(String... expected) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(latest.get().instances().values())
                        .map(container -> container.key().service() + ": "
                                + container.checks().stream()
                                        .map(check -> check.kind() instanceof CheckKind.FixedResult fixed
                                                ? check.name()
                                                        + '='
                                                        + fixed.result().health()
                                                : check.name())
                                        .collect(Collectors.joining(" ")))
                        .containsExactly(expected));
    }
}
