package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigFixtures.MINIMAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.section.CompatApiConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that YAML scalars are read literally, that files of earlier releases still load, and that suspicious values cause a warning. */
class LiteralScalarsTest {
    @ParameterizedTest
    @ValueSource(strings = {"010", "1.10", "no", "On", "TRUE", "1e3", "0x1F", "2026_01", ".inf", "2026-01-02"})
    void namesAreReadLiterally(String name) {
        NodeConfig config = parse(MINIMAL.replace("local", name).replace("id: n1", "id: " + name) + "  zone: " + name
                + "\nconsul: {enabled: true, port: 8500, namespace: " + name + '}');
        assertThat(config.cluster().id()).isEqualTo(name);
        assertThat(config.self().id()).isEqualTo(name);
        assertThat(config.node().zone()).isEqualTo(name);
        assertThat(config.consul().protocol().namespace()).isEqualTo(name);
    }

    @Test
    void numbersWithLeadingZerosAreDecimal() {
        NodeConfig config = parse(MINIMAL + "dns: {enabled: true, port: 053}\nraft: {snapshot-entries: 0100000}");
        assertThat(config.dns().protocol().port()).isEqualTo(53);
        assertThat(config.raft().snapshotEntries()).isEqualTo(100_000);
        assertThat(config.warnings())
                .hasSize(2)
                .contains(
                        "dns.port: 053 is read as typed, but earlier releases read it as 43: put the value that you mean in quotes");
    }

    @Test
    void unambiguousValuesGetNoWarning() {
        assertThat(parse(MINIMAL + """
                                dns: {enabled: yes, port: "053", only-passing: Off, weight-scale: 02}
                                tls: {mode: off}
                                eureka: {enabled: false, port: 8761}
                                raft: {snapshot-entries: +100_000}
                                """).warnings()).isEmpty();
    }

    @Test
    void valuesThatAreValidOnlyAsConvertedStillLoad() {
        NodeConfig config = parse(MINIMAL + "dns: {enabled: 01, port: 0x35}\nstorm: {percent: 0144}\ntls: {mode: no}");
        assertThat(config.dns().protocol()).isEqualTo(new CompatApiConfig("dns", true, 53, "default"));
        assertThat(config.storm().percent()).isEqualTo(100);
        assertThat(config.tls().mode()).isEqualTo(NodeTlsMode.OFF);
        assertThat(config.warnings())
                .hasSize(4)
                .contains("dns.port: 0x35 is read as 53, as in earlier releases: write \"53\", in quotes");
    }

    @Test
    void aValueThatIsInvalidBothWaysIsReportedLiterally() {
        assertThatThrownBy(() -> parse(MINIMAL + "log: {level: off}")).hasMessageStartingWith("log.level: \"off\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "'off'", "false", "No", "none"})
    void anAuditFileOfOffDoesNotEnableAuditing(String off) {
        NodeConfig config = parse(MINIMAL + "audit: {file: " + off + '}');
        assertThat(config.audit()).isEqualTo(parse(MINIMAL).audit());
        assertThat(config.warnings()).singleElement().asString().contains("audit.file", "is read as unset");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            audit: {file: on}                                                  | audit.file: on is read as the name of a file
            audit: {file: /var/log/$HOSTNAME.log}                              | audit.file seems to contain a variable
            consul: {enabled: true, port: 1, bridge: "http://:${SECRET}@c"}    | consul.bridge seems to contain a variable
            consul: {enabled: true, port: 1, namespace: !env NAMESPACE}        | consul.namespace: the YAML tag !env has no effect
            eureka: {peers: ["http://a"]}                                      | set eureka.enabled: true
            consul: {bridge: "http://a"}                                       | set consul.enabled: true
            dns: {port: 53, domain: [a, b]}                                    | dns.port, dns.domain: no effect without dns.enabled
            """)
    void suspiciousValuesLoadWithAWarning(String yaml, String warning) {
        assertThat(parse(MINIMAL + yaml).warnings())
                .singleElement()
                .asString()
                .contains(warning)
                .doesNotContain("SECRET");
    }

    @Test
    void aDirectoryKeepsTheIdsThatItWasCreatedWith(@TempDir Path directory) throws IOException {
        String yaml =
                MINIMAL.replace("local", "1.10").replace("id: n1", "id: 01").replace("data/n1", directory.toString());
        Path owner = directory.resolve("node.properties");
        Files.writeString(owner, "format=1\ncluster.id=1.1\nnode.id=1\n");

        NodeConfig config = parse(yaml);
        assertThat(config.cluster().id()).isEqualTo("1.1");
        assertThat(config.self().id()).isEqualTo("1");
        assertThat(config.warnings())
                .hasSize(3)
                .anySatisfy(line -> assertThat(line).contains("cluster.id: 1.10", "write \"1.1\", in quotes"));

        Files.writeString(owner, "format=1\ncluster.id=1.10\nnode.id=01\n");
        assertThat(parse(yaml).cluster().id()).isEqualTo("1.10");
        assertThat(parse(yaml).self().id()).isEqualTo("01");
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
    void anAmbiguousIdThatTheDirectoryWouldNotRecordMustBeQuoted() {
        String yaml = MINIMAL.replace("node:", "    - {id: 02, grpc: 'b:1', peer: 'b:2', raft: 'b:3'}\nnode:");
        assertThatThrownBy(() -> parse(yaml))
                .hasMessageStartingWith("cluster.members[1].id: 02 is ambiguous (write it in quotes");
    }

    private static NodeConfig parse(String yaml) {
        return NodeConfigLoader.parse(yaml, Map.of());
    }
}
