package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parts of the Helm chart that can be checked without Helm. {@code .ci/helm-chart} renders and installs the chart. */
class HelmChartTest {
    @ParameterizedTest
    @ValueSource(strings = {"registry.yaml", "bridge/bridge.yaml"})
    void theManifestsUseTheImageOfTheChart(String manifest) throws IOException {
        String version =
                yaml("cluster-config/helm/Chart.yaml").path("appVersion").asText();

        assertThat(DeploymentFiles.text("cluster-config/kubernetes/" + manifest))
                .contains("image: service-registry:" + version + "\n");
    }

    private static JsonNode yaml(String file) throws IOException {
        return new YAMLMapper().readTree(DeploymentFiles.text(file));
    }
}
