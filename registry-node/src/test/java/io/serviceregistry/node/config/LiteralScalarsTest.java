package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigFixtures.MINIMAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.datadir.DataDirectory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that YAML scalars are read literally, and that suspicious values cause a warning. */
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
        assertThat(config.warnings()).isEmpty();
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

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            dns: {enabled: true, port: 0x35} | dns.port: "0x35"
            dns: {enabled: 01}               | dns.enabled: "01"
            tls: {mode: no}                  | tls.mode: "no"
            log: {level: off}                | log.level: "off"
            """)
    void aValueThatIsValidOnlyAsConvertedIsRejected(String yaml, String error) {
        assertThatThrownBy(() -> parse(MINIMAL + yaml)).hasMessageStartingWith(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "audit: {file: /var/log/$HOSTNAME.log}",
                "backup: {dir: '/backups/$(POD_NAME)'}",
                "backup: {dir: '/backups/{{ node }}'}",
                "backup: {dir: '/backups/${NODE}'}"
            })
    void aVariableInAPathIsRejected(String yaml) {
        assertThatThrownBy(() -> parse(MINIMAL + yaml)).hasMessageContaining("no shell replaces ~ or a variable");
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
    void aDirectoryWithAConvertedIdNamesTheIdToConfigure(@TempDir Path directory) throws Exception {
        DataDirectory.open(directory, "8", "n1").close();
        String clusterId = parse(MINIMAL.replace("local", "010")).cluster().id();

        assertThatThrownBy(() -> DataDirectory.open(directory, clusterId, "n1"))
                .hasMessageEndingWith("belongs to cluster.id '8', not '010'");
    }

    @Test
    void theIdOfAnotherMemberAndTheDataDirectoryAreReadLiterally() {
        NodeConfig config = parse(MINIMAL.replace("data/n1", "010")
                .replace("node:", "    - {id: 02, grpc: 'b:1', peer: 'b:2', raft: 'b:3'}\nnode:"));

        assertThat(config.cluster().members().get(1).id()).isEqualTo("02");
        assertThat(config.node().dataDir()).hasFileName("010");
    }

    private static NodeConfig parse(String yaml) {
        return NodeConfigLoader.parse(yaml, Map.of());
    }
}
