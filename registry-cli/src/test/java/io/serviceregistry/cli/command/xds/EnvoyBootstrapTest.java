package io.serviceregistry.cli.command.xds;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.protocol.xds.EnvoySchema;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the bootstrap file for Envoy against Envoy's official schema and validation rules. */
class EnvoyBootstrapTest {
    @TempDir
    private Path directory;

    @Test
    void takesClustersAndRoutesOfANamespaceFromAllNodes() throws IOException {
        JsonNode file = valid("--address n1:7401,[::1]:7402 --namespace prod --zone a --id edge --port 8080");

        assertThat(file.at("/node")).isEqualTo(new ObjectMapper().readTree("""
                {"id": "edge", "cluster": "edge", "locality": {"zone": "a"}, "metadata": {"namespace": "prod"}}
                """));
        JsonNode listener = file.at("/static_resources/listeners/0");
        assertThat(listener.at("/address/socket_address"))
                .hasToString("{\"address\":\"127.0.0.1\",\"port_value\":8080}");
        assertThat(listener.findValuesAsText("route_config_name")).containsExactly("~services");
        JsonNode cluster = file.at("/static_resources/clusters/0");
        assertThat(file.findValue("envoy_grpc").get("cluster_name")).isEqualTo(cluster.get("name"));
        assertThat(cluster.findValues("socket_address"))
                .extracting(address -> address.get("address").asText() + ' ' + address.get("port_value"))
                .containsExactly("n1 7401", "::1 7402");
        assertThat(cluster.has("transport_socket")).isFalse();
    }

    @Test
    void verifiesTheNamesOfTheNodesAndPresentsItsCredentials() throws IOException {
        JsonNode file = valid("--address n1.:7401,10.0.0.2:7401 --ca ca.pem --cert shop.pem --token-file shop.token");

        assertThat(file.findValue("match_typed_subject_alt_names"))
                .extracting(name -> name.get("san_type").asText()
                        + ' '
                        + name.at("/matcher/exact").asText())
                .containsExactly("DNS n1", "IP_ADDRESS 10.0.0.2");
        assertThat(file.findValuesAsText("filename"))
                .map(Path::of)
                .containsExactly(
                        directory.resolve("ca.pem"), directory.resolve("shop.pem"), directory.resolve("shop.pem"));
        assertThat(file.findValue("initial_metadata"))
                .hasToString("[{\"key\":\"authorization\",\"value\":\"Bearer shop-secret\"}]");
        assertThat(file.at("/node").toString()).doesNotContain("shop-secret");
    }

    @Test
    void sendsASingleHostNameAsSni() throws IOException {
        assertThat(valid("--address registry.example.com:7401 --ca ca.pem").findValuesAsText("sni"))
                .containsExactly("registry.example.com");
    }

    @Test
    void theValidationRejectsUnknownFieldsAndViolationsInsideExtensions() throws IOException {
        String file = print("--address n1:7401");

        assertThatThrownBy(() -> EnvoySchema.checkBootstrap(file.replace("\"interval\"", "\"period\"")))
                .hasMessageContaining("period");
        assertThatThrownBy(() -> EnvoySchema.checkBootstrap(file.replace("\"30s\"", "\"0s\"")))
                .hasMessageContaining("interval");
    }

    private JsonNode valid(String options) throws IOException {
        String file = print(options);
        EnvoySchema.checkBootstrap(file);
        return new ObjectMapper().readTree(file);
    }

    private String print(String options) throws IOException {
        return new XdsBootstrapRunner(directory).print("--client envoy " + options);
    }
}
