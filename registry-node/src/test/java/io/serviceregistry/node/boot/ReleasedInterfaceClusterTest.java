package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.testkit.JavaSignatures;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests backward compatibility with released nodes: HTTP routes, metrics, exit codes and the API of the embedded registry. */
class ReleasedInterfaceClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(registry_\\w*)(?:\\{(.*)})? ");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

    @TempDir
    private static Path directory;

    private static InProcessCluster nodes;
    private static ClusterHttpClient http;

    @BeforeAll
    static void startNode() throws Exception {
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP);
        http = new ClusterHttpClient(nodes);
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    @AfterAll
    static void stopNode() throws Exception {
        nodes.close();
    }

    @Test
    void keepsEveryReleasedRouteAndParameter() throws Exception {
        SortedSet<String> current = new TreeSet<>();
        http.ok("GET", "n1", "/openapi.json", "")
                .get("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(method -> {
                    String route = method.getKey().toUpperCase(Locale.ROOT) + ' ' + path.getKey();
                    current.add(route);
                    for (JsonNode parameter : method.getValue().path("parameters")) {
                        current.add(route + " takes " + parameter.path("name").asText() + " in "
                                + parameter.path("in").asText());
                    }
                }));
        ReleasedNames.assertKept("http.txt", current);
    }

    @Test
    void keepsEveryReleasedMetricAndLabel() throws Exception {
        SortedSet<String> current = new TreeSet<>();
        Matcher sample = SAMPLE.matcher(http.send("GET", "n1", "/metrics", "").body());
        while (sample.find()) {
            String name = sample.group(1);
            current.add(name);
            Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
            while (label.find()) {
                current.add(name + " by " + label.group(1));
            }
        }
        // An idle node has no samples of some metrics, such as those of replicas and quotas.
        for (MetricDefinition metric : MetricDefinition.values()) {
            current.add(metric.exposedName() + " is declared");
        }
        ReleasedNames.assertKept("metrics.txt", current);
    }

    @Test
    void keepsEveryReleasedExitCode() {
        SortedSet<String> current = new TreeSet<>();
        for (ExitCode code : ExitCode.values()) {
            current.add(code.number() + " " + code);
        }
        ReleasedNames.assertKept("exit-codes.txt", current);
    }

    @Test
    void keepsTheReleasedApiOfTheEmbeddedRegistry() {
        ReleasedNames.assertKeptApi(
                "embedded-api.txt", JavaSignatures.of("io.serviceregistry.node.boot", EmbeddedRegistry.class::equals));
    }
}
