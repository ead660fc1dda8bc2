package io.serviceregistry.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NodeConfigFileTest {
    private static final Map<String, String> WITH_DNS = Map.of("REGISTRY_DNS_ENABLED", "true");

    @Test
    void listsAllMembersAndThenTheNode() {
        LocalClusterSpec spec = new LocalClusterSpec(3, 0);
        assertThat(NodeConfigFile.yaml(spec, spec.nodes().get(1), Path.of("/x/n2/data")))
                .isEqualTo("""
                        # Written by registryctl; replaced at every start of the node.
                        cluster:
                          id: local
                          members:
                            - {id: n1, grpc: "127.0.0.1:7401", http: "127.0.0.1:7501", peer: "127.0.0.1:7701", raft: "127.0.0.1:7601"}
                            - {id: n2, grpc: "127.0.0.1:7402", http: "127.0.0.1:7502", peer: "127.0.0.1:7702", raft: "127.0.0.1:7602"}
                            - {id: n3, grpc: "127.0.0.1:7403", http: "127.0.0.1:7503", peer: "127.0.0.1:7703", raft: "127.0.0.1:7603"}
                        node:
                          id: n2
                          data-dir: "/x/n2/data"
                        """);
    }

    @Test
    void aFolderOfAnyNameIsQuoted() {
        LocalClusterSpec spec = new LocalClusterSpec(3, 0);
        assertThat(NodeConfigFile.yaml(spec, spec.nodes().get(0), Path.of("/x: {y}/\"z\"\\")))
                .contains("data-dir: \"/x: {y}/\\\"z\\\"\\\\\"\n");
    }

    @Test
    void everyNodeHasItsOwnPortForEachApi() {
        LocalClusterSpec spec = new LocalClusterSpec(3, 10);
        LocalNode second = spec.nodes().get(1);

        assertThat(NodeConfigFile.apis(spec, second, WITH_DNS)).isEqualTo("dns: {port: 8612}\n");
        assertThat(NodeConfigFile.apis(spec.withAllApis(true), second, Map.of()))
                .isEqualTo("""
                dns: {enabled: true, port: 8612}
                consul: {enabled: true, port: 8512}
                eureka: {enabled: true, port: 8772}
                xds: {enabled: true}
                """);
    }

    @Test
    void anApiThatNobodyEnabledHasNoSettingsToWarnAbout() {
        LocalClusterSpec spec = new LocalClusterSpec(3, 0);

        assertThat(NodeConfigFile.apis(spec, spec.nodes().get(0), Map.of())).isEmpty();
        assertThat(NodeConfigFile.apis(spec, spec.nodes().get(0), Map.of("REGISTRY_DNS_ENABLED", "")))
                .isEmpty();
    }

    @Test
    void portVariableNamesThePortOfTheFirstNode() {
        Map<String, String> environment =
                Map.of("REGISTRY_DNS_PORT", "5353", "REGISTRY_CONSUL_PORT", "0", "REGISTRY_EUREKA_PORT", "x");

        assertThat(OptionalNodeApi.portVariables(new LocalNode(3, 10), environment))
                .isEqualTo(Map.of("REGISTRY_DNS_PORT", "5355", "REGISTRY_CONSUL_PORT", "0"));
    }

    @Test
    void largestOffsetLeavesNoPortsForTheApis() {
        LocalClusterSpec spec = new LocalClusterSpec(3, 57_000);

        assertThat(NodeConfigFile.apis(spec, spec.nodes().get(0), WITH_DNS)).isEmpty();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> spec.withAllApis(true))
                .withMessageContaining("0..56772");
    }
}
