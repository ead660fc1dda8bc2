package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.fault.ExitCode;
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
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(registry_\\w*)(?:\\{(.*)})? ");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(?:[^\"\\\\]|\\\\.)*\"");

    @TempDir
    private static Path directory;

    private static NodesInOneJvm nodes;
    private static NodesHttp http;

    @BeforeAll
    static void startNode() throws Exception {
        nodes = new NodesInOneJvm(1, directory, NodesInOneJvm.QUICK_STOP);
        http = new NodesHttp(nodes);
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    @AfterAll
    static void stopNode() throws Exception {
        nodes.close();
    }

    @Test
    void everyReleasedRouteTakesWhatItTook() throws Exception {
        SortedSet<String> today = new TreeSet<>();
        http.ok("GET", "n1", "/openapi.json", "")
                .get("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(method -> {
                    String route = method.getKey().toUpperCase(Locale.ROOT) + ' ' + path.getKey();
                    today.add(route);
                    for (JsonNode parameter : method.getValue().path("parameters")) {
                        today.add(route + " takes " + parameter.path("name").asText() + " in "
                                + parameter.path("in").asText());
                    }
                }));
        ReleasedNames.assertKept("http.txt", today);
    }

    @Test
    void everyReleasedMetricIsThereWithItsLabels() throws Exception {
        SortedSet<String> today = new TreeSet<>();
        Matcher sample = SAMPLE.matcher(http.send("GET", "n1", "/metrics", "").body());
        while (sample.find()) {
            String name = sample.group(1);
            today.add(name);
            Matcher label = LABEL.matcher(sample.group(2) == null ? "" : sample.group(2));
            while (label.find()) {
                today.add(name + " by " + label.group(1));
            }
        }
        ReleasedNames.assertKept("metrics.txt", today);
    }

    @Test
    void anExitCodeMeansWhatItMeant() {
        SortedSet<String> today = new TreeSet<>();
        for (ExitCode code : ExitCode.values()) {
            today.add(code.number() + " " + code);
        }
        ReleasedNames.assertKept("exit-codes.txt", today);
    }

    @Test
    void testsOfApplicationsCompileAgainstTheEmbeddedRegistry() {
        ReleasedNames.assertKept(
                "embedded-api.txt", JavaSignatures.of("io.serviceregistry.node.boot", EmbeddedRegistry.class::equals));
    }
}
