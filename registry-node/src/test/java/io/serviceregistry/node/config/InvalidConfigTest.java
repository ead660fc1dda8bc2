package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigFixtures.MINIMAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that an invalid configuration key or value is rejected with a message that gives its location and the expected form. */
class InvalidConfigTest {
    static Stream<List<String>> wrongFiles() {
        return Stream.of(
                List.of("rafft: {}", "rafft", "no such key", "raft"),
                List.of(
                        "raft: {elction-timeout-min: 1s}",
                        "raft.elction-timeout-min",
                        "no such key",
                        "raft.election-timeout-min"),
                List.of("raft: 5", "raft: a single value", "section"),
                List.of("raft: {request-timeout: [1s]}", "raft.request-timeout", "a list", "a single value"),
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
    void reportsAnInvalidFileInOneLine(List<String> row) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL + row.get(0), Map.of()))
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
    void reportsKeyValueAndRuleOfAnInvalidValue(String key, String value, String rule) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL, Map.of(ConfigKeys.envVariable(key), value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(
                        key + ": " + (rule.contains("..") && !key.endsWith(".id") ? "" : '"' + value + '"'))
                .hasMessageContaining("(expected: " + rule)
                .hasMessageEndingWith(", from " + ConfigKeys.envVariable(key));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1=a:1,a:2                          | cluster.members: "n1=a:1,a:2" (expected: id=host or
            n1=a:0,a:2,a:3                      | cluster.members[0].grpc: "a:0" (expected: host:port
            n1=a:1,a:2,a                        | cluster.members[0].raft: "a" (expected: host:port
            n1=a:1,a:2,a:3,a                    | cluster.members[0].http: "a" (expected: host:port
            n1=a:1,a:2,a:3,a:1                  | cluster.members[0].http: "a:1" (expected: different from
            n1=a:1,a:2,a:3,a:4,a:5              | cluster.members: "n1=a:1,a:2,a:3,a:4,a:5" (expected: id=host or
            n1=a:1,a:1,a:3                      | cluster.members[0].peer: "a:1" (expected: different from
            n1=a:1,a:2,a:3;n1=b:1,b:2,b:3       | cluster.members[1].id: "n1" (expected: different from cluster.members[0].id
            n1=a:1,a:2,a:3;n 2=b:1,b:2,b:3      | cluster.members[1].id: "n 2" (expected: 1..64
            1=a:1,a:2,a:3;2=b:1,b:2,b:3;3=c:1,c:2,c:3;4=d:1,d:2,d:3;5=e:1,e:2,e:3;6=f:1,f:2,f:3 | 6 members (expected: 1, 3
            """)
    void reportsInvalidMembers(String members, String message) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_CLUSTER_MEMBERS", members)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "eureka: 'http://u:SECRET@a'",
                "eureka: {peers: [{url: 'http://a', password: SECRET}]}",
                "eureka: {peers: http://a, http://u:SECRET@b}",
                "eureka: {peers: ['u:SECRET@a']}",
                "eureka:\n  peers: \"http://u:SECRET@a",
                "eureka:\n  peers: http://u:SECRET@a: b",
                "eureka: {namespace: 'http://u:SECRET@a'}",
                "consul: {bridge: ['http://:SECRET@a']}",
                "consul: {bridge: {token: SECRET}}",
                "consul: {bridge:SECRET}",
                "consul: {bridge: 'http://u:73942816'}",
                "tls: {key: [SECRET]}",
                "auth: {jwt-issuer: i, jwt-audience: a, jwt-keys: 'http://h/keys?token=SECRET'}",
                "auth: {jwt-issuer: i, jwt-audience: a, jwt-keys: 'https://u:SECRET @h/keys'}"
            })
    void noMessagePrintsASecret(String yaml) {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL + yaml, Map.of()))
                .isInstanceOf(ConfigException.class)
                .hasMessageNotContainingAny("SECRET", "73942816");
    }

    @Test
    void doesNotPrintTheContentOfAnUnrelatedFile() {
        assertThatThrownBy(() -> NodeConfigLoader.parse("SECRET", Map.of()))
                .hasMessage("the file: a single value (expected: sections such as cluster and node)");
    }

    @Test
    void reportsThePathOfAnInvalidMember() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL.replace("raft: \"127", "rft: \"127"), Map.of()))
                .hasMessage("cluster.members[0].rft: no such key (did you mean cluster.members[0].raft?)");
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL.replace(", peer: \"127.0.0.1:7701\"", ""), Map.of()))
                .hasMessage("cluster.members[0].peer is missing");
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL.replace("{id: n1", "{id: {}"), Map.of()))
                .hasMessageContaining("cluster.members[0].id: a mapping (expected: a single value)");
    }

    @Test
    void reportsAMissingKeyWithItsVariable() {
        assertThatThrownBy(() -> NodeConfigLoader.parse("", Map.of()))
                .hasMessage("cluster.id is missing: set it in the file or as REGISTRY_CLUSTER_ID");
        assertThatThrownBy(() -> NodeConfigLoader.parse("cluster: {id: a}", Map.of()))
                .hasMessage("cluster.members is missing: set it in the file or as REGISTRY_CLUSTER_MEMBERS");
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL.replace("data-dir: data/n1", ""), Map.of()))
                .hasMessageContaining("node.data-dir is missing");
    }

    @Test
    void detectsAMisspelledVariable() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_NODE_DATADIR", "x")))
                .hasMessage("REGISTRY_NODE_DATADIR: no such variable (did you mean REGISTRY_NODE_DATA_DIR?)");
    }

    @Test
    void rejectsADirectoryThatNeedsShellExpansion() {
        for (String directory : List.of("~/registry", "$HOME/registry", "${DATA}", "/data/${USER}")) {
            assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL.replace("data/n1", directory), Map.of()))
                    .hasMessageStartingWith("node.data-dir: \"" + directory + "\"")
                    .hasMessageContaining("no shell");
        }
    }

    /** Env files pass quotes through, and paths get copied from Windows. Either would put the data below the working directory. */
    @Test
    void rejectsAQuotedOrWindowsDirectory() {
        for (String directory : List.of("\"/data/n1\"", "'/data/n1'", "C:\\data\\n1", "d:/data")) {
            assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_NODE_DATA_DIR", directory)))
                    .hasMessageStartingWith("node.data-dir: ")
                    .hasMessageContaining("without quotes, and without a drive");
        }
    }

    /** Ratis would interpret a path with a comma as two directories. */
    @Test
    void rejectsADirectoryWithAComma() {
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL.replace("data/n1", "/data/a,b"), Map.of()))
                .hasMessage("node.data-dir: \"/data/a,b\" (expected: a directory without a comma in its path)");
    }

    @Test
    void escapesInvisibleCharactersInMessages() {
        assertThatThrownBy(
                        () -> NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_CLUSTER_ID", "a\r\n\u00a0\u200b\"b\"")))
                .hasMessageStartingWith("cluster.id: \"a\\r\\n\\u00a0\\u200b\\\"b\\\"\" (expected: 1..64");
    }
}
