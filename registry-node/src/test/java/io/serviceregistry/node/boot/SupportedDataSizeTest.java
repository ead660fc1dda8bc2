package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limit on data that a node derives from its heap against the recommended sizes in docs/operations/sizing.md. */
class SupportedDataSizeTest {
    @ParameterizedTest
    @CsvSource({"256, 10000", "512, 100000", "1434, 833000", "1536, 1000000"})
    void theRecommendedSizesFit(long heapMebibytes, long instances) {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.applyTogether(IntStream.range(0, 100)
                .mapToObj(i -> Fixtures.register(InstanceSpec.builder(Fixtures.key("payments-1234/payments-1234-" + i))
                        .endpoints(List.of(new Endpoint("http", "http://10.100.200." + i + ":8080")))
                        .zone("eu-west-1a")
                        .metadata(new TreeMap<>(Map.of("version", "1.2.3", "team", "payments")))
                        .build()))
                .toArray(Command[]::new));

        assertThat(registry.image().quotas().bytes() * instances / 100).isLessThan(supported("", heapMebibytes));
    }

    @Test
    void indexesLowerTheLimitAndTheSettingReplacesIt() {
        assertThat(supported("", 512)).isEqualTo(192 << 20);
        assertThat(supported("consul: {enabled: true}", 512)).isEqualTo(128 << 20);
        assertThat(supported("dns: {enabled: true}", 512)).isEqualTo(128 << 20);
        assertThat(supported("limits: {max-data-size: 300MB}", 512)).isEqualTo(300 << 20);
    }

    private static long supported(String settings, long heapMebibytes) {
        return ComponentSettingsMapper.supportedDataBytes(NodeConfigs.with(settings), heapMebibytes << 20);
    }
}
