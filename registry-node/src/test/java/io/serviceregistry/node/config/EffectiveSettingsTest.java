package io.serviceregistry.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.NodeConfigs;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EffectiveSettingsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kv: {}                    | consul: {}                         | true
            kv: {enabled: false}      | consul: {}                         | false
            kv: {enabled: ""}         | consul: {bridge: "http://c1:8500"} | false
            kv: {enabled: true}       | consul: {bridge: "http://c1:8500"} | true
            """)
    void theKeyValueStoreIsServedUnlessABridgeForwardsKeys(String kv, String consul, boolean served) {
        assertThat(NodeConfigs.with(kv + '\n' + consul).kv().enabled()).isEqualTo(served);
    }

    @Test
    void listsTheFileTheEnvironmentAndTheDefaultsWithoutCredentials() {
        String yaml = """
                cluster: {id: c, members: [{id: n1, grpc: "h:1", peer: "h:2", raft: "h:3"}]}
                node: {id: n1, data-dir: /data/registry@n1}
                lease: {grace: 7s}
                kv: {enabled: true, max-keys: 77}
                eureka: {peers: "http://u:hunter2@e1:1/eureka, http://u:hunter2@e2:1/eureka"}
                consul: {bridge: "http://hunter2@hunter2@c1:8500"}
                auth: {jwt-issuer: i, jwt-audience: a, jwt-keys: "https://idp/keys?key=hunter2"}
                """;

        assertThat(NodeConfigLoader.parse(yaml, Map.of("REGISTRY_LEASE_GRACE", "9s"))
                        .effectiveSettings())
                .contains(
                        "node.data-dir: /data/registry@n1",
                        "lease.grace: 9s",
                        "lease.tick: 50ms # default",
                        "kv.enabled: true",
                        "kv.max-keys: 77",
                        "eureka.peers: http://e1:1/eureka, http://e2:1/eureka",
                        "consul.bridge: http://***@c1:8500")
                .noneMatch(line -> line.contains("hunter2"));
    }
}
