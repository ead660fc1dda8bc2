package io.serviceregistry.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the Prometheus and Grafana files are valid and refer only to existing metrics. */
class MonitoringFilesTest {
    private static final Path FILES = Path.of("../cluster-config");
    private static final Path PROMETHEUS = FILES.resolve("prometheus");
    private static final Path GRAFANA = FILES.resolve("grafana");

    /** Matches the parts of a PromQL expression that contain no metric names: strings, label matchers, ranges and grouping clauses. */
    private static final Pattern NON_METRIC_TEXT = Pattern.compile(
            "\"[^\"]*\"|\\{[^}]*}|\\[[^]]*]|\\b(?:by|on|group_right|group_left|without|ignoring) *\\([^)]*\\)");

    private static final Pattern NAME = Pattern.compile("\\b[a-zA-Z_][a-zA-Z0-9_]*\\b(?! *\\()");
    private static final Set<String> KEYWORDS = Set.of("and", "or", "unless", "bool");

    @Test
    void alertsUseOnlyExistingMetrics() throws IOException {
        List<String> expressions = texts(alerts().findValues("expr"));
        assertThat(expressions).hasSizeGreaterThan(15);
        assertThat(names(expressions)).isSubsetOf(exposed());
    }

    @Test
    void everyAlertIsTested() throws IOException {
        String tests = Files.readString(PROMETHEUS.resolve("alerts.test.yml"))
                + Files.readString(PROMETHEUS.resolve("alerts-hourly.test.yml"));
        for (String alert : texts(alerts().findValues("alert"))) {
            assertThat(tests).contains("ALERTS{alertname=\"" + alert + "\"}");
        }
    }

    @ParameterizedTest
    @CsvSource({"registry.json, 30", "services.json, 3"})
    void aDashboardUsesOnlyExistingMetrics(String file, int fewerQueries) throws IOException {
        List<String> expressions = texts(dashboard(file).findValues("expr"));
        assertThat(expressions).hasSizeGreaterThan(fewerQueries);
        assertThat(names(expressions)).isSubsetOf(exposed());
    }

    @Test
    void everyMetricIsInTheDashboardOrAnAlert() throws IOException {
        Set<String> shown = names(Stream.concat(
                        texts(dashboard("registry.json").findValues("expr")).stream(),
                        texts(alerts().findValues("expr")).stream())
                .toList());
        Set<MetricDefinition> hidden = new HashSet<>(Set.of(MetricDefinition.values()));
        hidden.removeIf(metric -> shown.stream().anyMatch(name -> name.startsWith(metric.exposedName())));
        assertThat(hidden)
                .as("told apart by other means")
                .containsExactlyInAnyOrder(
                        MetricDefinition.RAFT_COMMIT_INDEX,
                        MetricDefinition.REVISION,
                        MetricDefinition.COMPARED_INDEX,
                        MetricDefinition.SNAPSHOT_INDEX,
                        MetricDefinition.SNAPSHOT_DURATION);
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.json", "services.json"})
    void panelsHaveUniqueIdsAndDoNotOverlap(String file) throws IOException {
        Set<Integer> ids = new HashSet<>();
        Set<List<Integer>> cells = new HashSet<>();
        for (JsonNode panel : dashboard(file).get("panels")) {
            assertThat(ids.add(panel.get("id").asInt())).isTrue();
            JsonNode position = panel.get("gridPos");
            for (int x = 0; x < position.get("w").asInt(); x++) {
                for (int y = 0; y < position.get("h").asInt(); y++) {
                    int column = position.get("x").asInt() + x;
                    assertThat(column).isLessThan(24);
                    assertThat(cells.add(List.of(column, position.get("y").asInt() + y)))
                            .as(panel.get("title").asText())
                            .isTrue();
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"registry.json", "services.json"})
    void panelsUseTheProvisionedDataSource(String file) throws IOException {
        JsonNode provided =
                yaml(GRAFANA.resolve("provisioning/datasources/prometheus.yml")).at("/datasources/0");
        assertThat(provided.get("url").asText()).isEqualTo("http://prometheus:9090");
        assertThat(texts(dashboard(file).findValues("datasource").stream()
                        .map(source -> source.get("uid"))
                        .toList()))
                .isNotEmpty()
                .containsOnly(provided.get("uid").asText());
    }

    @Test
    void promtoolAcceptsTheConfigurationAndRules() throws IOException, InterruptedException {
        Promtool.requireInstalled();
        assertThat(Promtool.problems("", "check", "config", file("prometheus.yml")))
                .isEmpty();
        assertThat(Promtool.problems("", "check", "rules", file("alerts.yml"))).isEmpty();
        assertThat(Promtool.problems("", "test", "rules", file("alerts.test.yml"), file("alerts-hourly.test.yml")))
                .isEmpty();
    }

    private static String file(String name) {
        return PROMETHEUS.resolve(name).toString();
    }

    private static JsonNode alerts() throws IOException {
        return yaml(PROMETHEUS.resolve("alerts.yml"));
    }

    private static JsonNode dashboard(String file) throws IOException {
        return new ObjectMapper().readTree(GRAFANA.resolve(file).toFile());
    }

    private static JsonNode yaml(Path file) throws IOException {
        return new YAMLMapper().readTree(file.toFile());
    }

    private static List<String> texts(List<JsonNode> nodes) {
        return nodes.stream().map(JsonNode::asText).toList();
    }

    /** Returns the names of all metrics in the PromQL expressions. */
    private static Set<String> names(List<String> expressions) {
        Set<String> names = new TreeSet<>();
        for (String expression : expressions) {
            Matcher name = NAME.matcher(NON_METRIC_TEXT.matcher(expression).replaceAll(" "));
            while (name.find()) {
                names.add(name.group());
            }
        }
        names.removeAll(KEYWORDS);
        return names;
    }

    /** Returns every metric name that Prometheus can have for a node, including JVM and process metrics. */
    private static Set<String> exposed() {
        // Prometheus adds "up" and "ALERTS" itself, and the GC metric exists only after the first collection.
        List<String> names = new ArrayList<>(List.of("up", "ALERTS", "jvm_gc_pause_seconds_sum"));
        for (MetricDefinition metric : MetricDefinition.values()) {
            if (metric.kind() == MetricDefinition.Kind.TIMER) {
                Stream.of("_bucket", "_count", "_sum").forEach(end -> names.add(metric.exposedName() + end));
            } else {
                names.add(metric.exposedName());
            }
        }
        try (NodeMetrics metrics = new NodeMetrics()) {
            names.addAll(MetricSamples.parse(new String(metrics.scrape("").body(), UTF_8))
                    .names());
        }
        return new TreeSet<>(names);
    }
}
