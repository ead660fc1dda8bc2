package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the warnings about settings that contradict each other. */
class SettingConflictsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0.0.0.0   | 192.0.2.2 | |                                                            | cannot connect
            127.0.0.1 | 192.0.2.2 | |                                                            | only some
            192.0.2.1 | 192.0.2.2 | localhost |                                                  | node.bind-host
            127.0.0.1 | 127.0.0.1 | | dns: {enabled: true, port: 21}                             | the member n2
            192.0.2.1 | 192.0.2.2 | 0.0.0.0 | dns: {enabled: true, port: 53, recursors: 127.0.0.1} | dns.recursors
            127.0.0.1 | 127.0.0.1 | | consul: {enabled: true, bridge: "http://localhost:14"}     | consul.bridge
            a         | b         | | eureka: {enabled: true, peers: "http://A:14/eureka"}       | eureka.peers
            a         | b         | | kv: {enabled: true};limits: {max-request-size: 64KB}       | kv.max-value-size
            a         | b         | | xds: {enabled: true};raft: {election-timeout-max: 20s}     | xds.max-staleness
            """)
    void namesTheConflict(String own, String others, String bind, String settings, String warning) {
        assertThat(warnings(own, others, Objects.toString(bind, ""), Objects.toString(settings, "")))
                .isNotEmpty()
                .allMatch(line -> line.contains(warning));
    }

    @Test
    void ordinaryDeploymentsHaveNone() {
        String apis =
                "dns: {enabled: true, recursors: 127.0.0.1};consul: {enabled: true, bridge: 'http://localhost:8500'};kv: {enabled: true};xds: {enabled: true}";
        assertThat(warnings("192.0.2.1", "192.0.2.2", "0.0.0.0", apis)).isEmpty();
        assertThat(warnings("localhost", "127.0.0.1", "", apis)).isEmpty();
    }

    private static List<String> warnings(String own, String others, String bind, String settings) {
        String members = "n1=A:11,A:12,A:13,A:14;n2=B:21,B:22,B:23;n3=B:31,B:32,B:33"
                .replace("A", own)
                .replace("B", others);
        return NodeConfigLoader.parse(
                        ConfigFixtures.MINIMAL + settings.replace(';', '\n'),
                        Map.of("REGISTRY_CLUSTER_MEMBERS", members, "REGISTRY_NODE_BIND_HOST", bind))
                .warnings();
    }
}
