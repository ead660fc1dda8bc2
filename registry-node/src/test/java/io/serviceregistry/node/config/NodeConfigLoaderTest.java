package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.serviceregistry.node.core.model.ClusterSettings;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class NodeConfigLoaderTest {
    private static final Path EXAMPLES = Path.of("..", "cluster-config");

    private static final String LEAST = """
            cluster:
              id: local
              members:
                - {id: n1, grpc: "127.0.0.1:7401", peer: "127.0.0.1:7701", raft: "127.0.0.1:7601"}
            node:
              id: n1
              data-dir: data/n1
            """;

    @Test
    void whatIsLeftOutHasItsDefault() {
        NodeConfig config = NodeConfigLoader.parse(LEAST, Map.of());

        assertThat(config.raft())
                .isEqualTo(new RaftConfig(
                        Duration.ofMillis(500),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        100_000,
                        64 << 20,
                        Duration.ofMinutes(10),
                        16 << 20,
                        20_000));
        assertThat(config.lease()).isEqualTo(new LeaseConfig(Duration.ofMillis(50), Duration.ofSeconds(5)));
        assertThat(config.clusterSettings()).isEqualTo(ClusterSettings.DEFAULT);
        assertThat(config.self().grpc()).hasToString("127.0.0.1:7401");
        assertThat(config.bind(config.self().peer())).hasToString("127.0.0.1:7701");
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void annotatedReferenceNamesEveryKeyWithItsDefault() throws IOException {
        JsonNode root = new YAMLMapper().readTree(Files.readString(EXAMPLES.resolve("node.yaml")));
        List<String> written = new ArrayList<>();
        root.fields()
                .forEachRemaining(section -> section.getValue().fields().forEachRemaining(field -> {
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

    @Test
    void environmentOverridesEveryScalar() {
        NodeConfig config = NodeConfigLoader.parse(
                LEAST,
                Map.of(
                        "REGISTRY_CLUSTER_MEMBERS", "a=[::1]:1,h:2,h:3;b=i:1,i:2,i:3;c=j:1,j:2,j:3",
                        "REGISTRY_NODE_ID", "b",
                        "REGISTRY_NODE_BIND_HOST", "0.0.0.0",
                        "REGISTRY_RAFT_SNAPSHOT_SIZE", "1GB",
                        "REGISTRY_LEASE_TICK", "20ms",
                        "REGISTRY_LOG_FORMAT", "json",
                        "REGISTRY_PORT_7401_TCP", "tcp://10.0.0.1:7401"));

        assertThat(config.cluster().members()).extracting(Member::id).containsExactly("a", "b", "c");
        assertThat(config.cluster().members().get(0).grpc()).hasToString("[::1]:1");
        assertThat(config.bind(config.self().raft())).hasToString("0.0.0.0:3");
        assertThat(config.raft().snapshotBytes()).isEqualTo(1L << 30);
        assertThat(config.lease().tick()).isEqualTo(Duration.ofMillis(20));
        assertThat(config.log().format()).isEqualTo(LogConfig.Format.JSON);
    }

    @Test
    void everyKeyIsOverriddenByItsVariable() {
        for (String key : ConfigKeys.DEFAULTS.keySet()) {
            assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of(ConfigKeys.variable(key), "~wrong~")))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageStartingWith(key)
                    .hasMessageEndingWith("from " + ConfigKeys.variable(key));
        }
        assertThat(NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_NODE_DATA_DIR", "/d"))
                        .node()
                        .dataDir())
                .isEqualTo(Path.of("/d"));
    }

    @Test
    void anAddressForHttpMayBeLeftOut() {
        assertThat(NodeConfigLoader.parse(LEAST, Map.of()).self().http()).isEmpty();
        assertThat(NodeConfigLoader.parse(LEAST.replace("raft: \"127", "http: \"h:1\", raft: \"127"), Map.of())
                        .self()
                        .http())
                .hasValueSatisfying(http -> assertThat(http).hasToString("h:1"));
        NodeConfig config = NodeConfigLoader.parse(
                LEAST, Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=a:1,a:2,a:3,a:4;n2=b:1,b:2,b:3;n3=c:1,c:2,c:3"));
        assertThat(config.cluster().members())
                .extracting(member -> member.http().map(Address::toString).orElse("none"))
                .containsExactly("a:4", "none", "none");
    }

    @Test
    void evenNumberOfMembersWorksWithAWarning() {
        NodeConfig config =
                NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=a:1,a:2,a:3;n2=b:1,b:2,b:3"));
        assertThat(config.warnings()).singleElement().asString().contains("2 members");
    }

    static Stream<List<String>> wrongFiles() {
        return Stream.of(
                List.of("rafft: {}", "rafft", "no such key", "raft"),
                List.of(
                        "raft: {elction-timeout-min: 1s}",
                        "raft.elction-timeout-min",
                        "no such key",
                        "raft.election-timeout-min"),
                List.of("raft: 5", "raft: 5", "section"),
                List.of("raft: {request-timeout: [1s]}", "raft.request-timeout", "[\"1s\"]", "a single value"),
                List.of("---\nlease: {tick: 1h}", "line 9", "a second document", "expected: one"),
                List.of("lease: {tick: &t 50ms, grace: *t}", "line 8", "*t", "the value itself"),
                List.of("lease: {tick: 50ms, tick: 60ms}", "line 8", "Duplicate field 'tick'"),
                List.of("lease: [", "line"),
                List.of(
                        "lease:\n  tick:\u00a050ms\n  grace: 5s",
                        "line 9 has a character \\u00a0 that looks like a space"),
                List.of("lease: {tick\u00a0: 50ms}", "lease.tick\\u00a0: no such key"),
                List.of("cluster: {id: local}", "line 8", "Duplicate field 'cluster'"));
    }

    @ParameterizedTest
    @MethodSource("wrongFiles")
    void wrongFileIsToldInOneLine(List<String> row) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST + row.get(0), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll(row.subList(1, row.size()).toArray(new String[0]))
                .satisfies(e -> assertThat(e.getMessage()).doesNotContain("\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cluster.id                        | a b      | 1..64 of [A-Za-z0-9._-]
            node.id                           | n9       | one of the cluster.members [n1]
            node.bind-host                    | a b      | a host name
            raft.election-timeout-min         | 50ms     | 100ms..1m
            raft.election-timeout-min         | 2h       | 100ms..1m
            raft.election-timeout-min         | 5        | a duration with its unit, such as 5ms or 5s
            raft.election-timeout-max         | 3m       | 100ms..2m
            raft.election-timeout-max         | 600ms    | at least 750ms, 1.5 times raft.election-timeout-min
            raft.request-timeout              | soon     | a duration such as
            raft.request-timeout              | 10ms     | 100ms..1m
            raft.snapshot-entries             | 1.5      | a whole number
            raft.snapshot-entries             | 99       | 100..10000000
            raft.snapshot-size                | 64       | a size with its unit, such as 64B or 64MB
            raft.snapshot-size                | 64 bits  | a size such as
            raft.snapshot-size                | 512KB    | 1MB..4GB
            raft.snapshot-interval            | 0ms      | 1s..24h
            raft.log-segment-size             | 1MB      | 2MB..1GB
            raft.preserved-log-entries        | -1       | 100..10000000
            lease.tick                        | 1s       | 5ms..500ms
            lease.grace                       | 1h       | 0ms..5m
            requests.window                   | 5m       | 10m..24h
            requests.max-remembered           | 5        | 1000..100000000
            storm.percent                     | 101      | 1..100
            storm.min-lapses                  | 0        | 1..1000000
            storm.max-hold                    | 25h      | 1s..24h
            limits.max-instances-per-service  | 0        | 1..1000000
            limits.max-instances              | 9999999999 | a whole number
            limits.lane-commands              | 0        | 1..10000000
            limits.lane-size                  | 1KB      | 1MB..4GB
            limits.max-request-size           | 2MB      | 16KB..1MB
            limits.max-request-size           | 9GB      | 16KB..1MB
            limits.max-calls-per-connection   | none     | a whole number
            stop.drain                        | 1d       | 0ms..10m
            stop.leadership                   | 2m       | 0ms..1m
            stop.close                        | 0ms      | 1s..10m
            log.format                        | xml      | text or json
            log.level                         | loud     | trace, debug, info, warn or error
            """)
    void wrongValueIsToldWithKeyValueAndRule(String key, String value, String rule) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of(ConfigKeys.variable(key), value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(
                        key + ": " + (rule.contains("..") && !key.endsWith(".id") ? "" : '"' + value + '"'))
                .hasMessageContaining("(expected: " + rule)
                .hasMessageEndingWith(", from " + ConfigKeys.variable(key));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1=a:1,a:2                          | cluster.members: "n1=a:1,a:2" (expected: id=grpc,peer,raft
            n1=a:0,a:2,a:3                      | cluster.members[0].grpc: "a:0" (expected: host:port
            n1=a:1,a:2,a                        | cluster.members[0].raft: "a" (expected: host:port
            n1=a:1,a:2,a:3,a                    | cluster.members[0].http: "a" (expected: host:port
            n1=a:1,a:2,a:3,a:1                  | cluster.members[0].http: "a:1" (expected: different from
            n1=a:1,a:2,a:3,a:4,a:5              | cluster.members: "n1=a:1,a:2,a:3,a:4,a:5" (expected: id=grpc,peer,raft
            n1=a:1,a:1,a:3                      | cluster.members[0].peer: "a:1" (expected: different from
            n1=a:1,a:2,a:3;n1=b:1,b:2,b:3       | cluster.members[1].id: "n1" (expected: different from cluster.members[0].id
            n1=a:1,a:2,a:3;n 2=b:1,b:2,b:3      | cluster.members[1].id: "n 2" (expected: 1..64
            1=a:1,a:2,a:3;2=b:1,b:2,b:3;3=c:1,c:2,c:3;4=d:1,d:2,d:3;5=e:1,e:2,e:3;6=f:1,f:2,f:3 | 6 members (expected: 1, 3
            """)
    void wrongMembersAreTold(String members, String message) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_CLUSTER_MEMBERS", members)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void wrongMemberInTheFileIsToldByItsPlace() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST.replace("raft: \"127", "rft: \"127"), Map.of()))
                .hasMessage("cluster.members[0].rft: no such key (did you mean cluster.members[0].raft?)");
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST.replace(", peer: \"127.0.0.1:7701\"", ""), Map.of()))
                .hasMessage("cluster.members[0].peer is missing");
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST.replace("{id: n1", "{id: {}"), Map.of()))
                .hasMessageContaining("cluster.members[0].id: {} (expected: a single value)");
    }

    @Test
    void missingKeyIsToldWithItsVariable() {
        assertThatThrownBy(() -> NodeConfigLoader.parse("", Map.of()))
                .hasMessage("cluster.id is missing: set it in the file or as REGISTRY_CLUSTER_ID");
        assertThatThrownBy(() -> NodeConfigLoader.parse("cluster: {id: a}", Map.of()))
                .hasMessage("cluster.members is missing: set it in the file or as REGISTRY_CLUSTER_MEMBERS");
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST.replace("data-dir: data/n1", ""), Map.of()))
                .hasMessageContaining("node.data-dir is missing");
    }

    @Test
    void slipInAVariableIsFound() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_NODE_DATADIR", "x")))
                .hasMessage("REGISTRY_NODE_DATADIR: no such variable (did you mean REGISTRY_NODE_DATA_DIR?)");
    }

    @Test
    void whatIsEmptyHasItsDefault() {
        String yaml = LEAST.replace("}", ", http: }") + """
                  bind-host:
                lease:
                #  tick: 20ms
                raft:
                  request-timeout:
                  snapshot-size: ""
                log: {level: WARN, format: Json}
                """;
        NodeConfig config =
                NodeConfigLoader.parse(yaml, Map.of("REGISTRY_LOG_LEVEL", "", "REGISTRY_CLUSTER_MEMBERS", " "));
        assertThat(config.self().http()).isEmpty();
        assertThat(config.node().bindHost()).isEmpty();
        assertThat(config.lease()).isEqualTo(new LeaseConfig(Duration.ofMillis(50), Duration.ofSeconds(5)));
        assertThat(config.raft())
                .isEqualTo(NodeConfigLoader.parse(LEAST, Map.of()).raft());
        assertThat(config.log()).isEqualTo(new LogConfig(LogConfig.Format.JSON, LogConfig.Level.WARN));
        assertThat(NodeConfigLoader.parse(LEAST + "  bind-host: 0.0.0.0", Map.of("REGISTRY_NODE_BIND_HOST", ""))
                        .node()
                        .bindHost())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/durations.csv", delimiter = '|', numLinesToSkip = 2)
    void durationsAreReadAsByRegistryctl(String text, @Nullable Long millis) {
        if (millis == null) {
            assertThatThrownBy(() -> DurationText.parse("lease.grace", text))
                    .hasMessageStartingWith("lease.grace: \"" + text + "\" (expected: a duration");
        } else {
            assertThat(DurationText.parse("lease.grace", text)).isEqualTo(Duration.ofMillis(millis));
        }
    }

    @ParameterizedTest
    @CsvSource({"64MB, 64", "64MiB, 64", "64 mb, 64", "64m, 64", "65536K, 64", "1GiB, 1024", "67108864B, 64"})
    void sizesAreReadAsOperatorsWriteThem(String text, int megabytes) {
        assertThat(SizeText.parse("raft.snapshot-size", text)).isEqualTo((long) megabytes << 20);
    }

    @Test
    void numbersMayHaveUnderscores() {
        NodeConfig config = NodeConfigLoader.parse(
                LEAST + "raft: {snapshot-entries: 200_000}", Map.of("REGISTRY_LIMITS_MAX_INSTANCES", "300_000"));
        assertThat(config.raft().snapshotEntries()).isEqualTo(200_000);
        assertThat(config.limits().maxInstances()).isEqualTo(300_000);
    }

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

    @Test
    void aDirectoryIsNotWhatAShellWouldMakeOfIt() {
        for (String directory : List.of("~/registry", "$HOME/registry", "${DATA}", "/data/${USER}")) {
            assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST.replace("data/n1", directory), Map.of()))
                    .hasMessageStartingWith("node.data-dir: \"" + directory + "\"")
                    .hasMessageContaining("no shell");
        }
    }

    /** As files of variables hand them on, and as they are copied from Windows: the data would be below the working directory. */
    @Test
    void aDirectoryInQuotesOrOnADriveIsRefused() {
        for (String directory : List.of("\"/data/n1\"", "'/data/n1'", "C:\\data\\n1", "d:/data")) {
            assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_NODE_DATA_DIR", directory)))
                    .hasMessageStartingWith("node.data-dir: ")
                    .hasMessageContaining("without quotes, and without a drive");
        }
    }

    @Test
    void membersMayEndWithASemicolon() {
        String members = "n1=a:1, a:2, a:3";
        assertThat(NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_CLUSTER_MEMBERS", members + ";\r")))
                .isEqualTo(NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_CLUSTER_MEMBERS", members)));
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_CLUSTER_MEMBERS", ";")))
                .hasMessageStartingWith("cluster.members");
    }

    @Test
    void theHostToListenOnMayBeInBracketsAsInAddresses() {
        assertThat(NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_NODE_BIND_HOST", "[::1]")))
                .isEqualTo(NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_NODE_BIND_HOST", "::1")));
    }

    /** Ratis, which keeps the log, would take it for two directories. */
    @Test
    void aDirectoryWithACommaIsRefused() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST.replace("data/n1", "/data/a,b"), Map.of()))
                .hasMessage("node.data-dir: \"/data/a,b\" (expected: a directory without a comma in its path)");
    }

    @Test
    void aValueIsShownWithAllThatCannotBeSeen() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(LEAST, Map.of("REGISTRY_CLUSTER_ID", "a\r\n\u00a0\u200b\"b\"")))
                .hasMessageStartingWith("cluster.id: \"a\\r\\n\\u00a0\\u200b\\\"b\\\"\" (expected: 1..64");
    }

    static Stream<Arguments> encodings() {
        return Stream.of(
                Arguments.of("\uFEFF", StandardCharsets.UTF_8),
                Arguments.of("\uFEFF", StandardCharsets.UTF_16LE),
                Arguments.of("\uFEFF", StandardCharsets.UTF_16BE));
    }

    @ParameterizedTest
    @MethodSource("encodings")
    void filesThatWindowsEditorsSaveAreRead(String mark, Charset charset, @TempDir Path directory) throws IOException {
        String yaml = mark + ("# f\u00fcr Z\u00fcrich\n" + LEAST).replace("\n", "\r\n");
        Path file = Files.writeString(directory.resolve("node.yaml"), yaml, charset);
        assertThat(NodeConfigLoader.load(file, Map.of())).isEqualTo(NodeConfigLoader.parse(LEAST, Map.of()));
    }

    @Test
    void aFileInAnotherEncodingIsToldWithItsLine(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("node.yaml");
        Files.writeString(file, LEAST + "# f\u00fcr Z\u00fcrich", Charset.forName("windows-1252"));
        assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of()))
                .hasMessage(file + ": line 8 is not UTF-8 (expected: a file saved as UTF-8)");
        Files.writeString(file, LEAST, StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> NodeConfigLoader.load(file, Map.of()))
                .hasMessage(file + ": line 1 is not UTF-8 (expected: a file saved as UTF-8)");
    }

    @Test
    void unreadableFileIsNamed() {
        assertThatThrownBy(() -> NodeConfigLoader.load(Path.of("no-such.yaml"), Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("no-such.yaml: cannot be read");
    }
}
