package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.SharedFederation.EAST;
import static io.serviceregistry.node.boot.SharedFederation.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.metrics.MetricSamples;
import io.serviceregistry.node.testkit.Shared;
import org.junit.jupiter.api.Test;

class MirrorLimitUsageClusterTest {
    private static final String NAMESPACE = "limit-usage";

    private final SharedFederation clusters;

    MirrorLimitUsageClusterTest(@Shared SharedFederation clusters) {
        this.clusters = clusters;
    }

    @Test
    void theMetricShowsTheUsedFractionOfALimitAndOneBeyondIt() {
        for (int i = 0; i < 3; i++) {
            clusters.register(WEST, NAMESPACE, "orders", "i" + i, "http://10.0.0.1:80");
        }

        setLimit(4);
        awaitUsage(0.75);

        clusters.restore();
        setLimit(2);
        awaitUsage(1);
    }

    private void setLimit(int instances) {
        clusters.setRemote(clusters.remote(WEST).toBuilder()
                .clearNamespaces()
                .addNamespaces(NAMESPACE)
                .setMaxInstances(instances)
                .build());
    }

    private void awaitUsage(double expected) {
        ClusterHttpClient http = new ClusterHttpClient(clusters.nodes(EAST));
        SharedFederation.patiently()
                .untilAsserted(() -> assertThat(MetricSamples.parse(
                                        http.send("GET", "n1", "/metrics", "").body())
                                .sum("registry_federation_limit_usage"))
                        .isEqualTo(expected));
    }
}
