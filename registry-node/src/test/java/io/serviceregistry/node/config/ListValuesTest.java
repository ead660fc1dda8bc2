package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigFixtures.MINIMAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.section.EurekaConfig;
import io.serviceregistry.node.config.section.HealthCheckConfig.RestrictedTarget;
import io.serviceregistry.node.config.value.ListSplitter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a multi-valued configuration key accepts both a YAML list and a string with separators. */
class ListValuesTest {
    @ParameterizedTest
    @ValueSource(strings = {"a,010", "a, 010,", "a 010", "[a, 010]", "[\"a\",'010']"})
    void aFileAndAVariableAcceptTheSameForms(String domains) {
        assertThat(parse("dns:\n  domain: " + domains).dns().domains()).containsExactly("a", "010");
        assertThat(NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_DNS_DOMAIN", domains))
                        .dns()
                        .domains())
                .containsExactly("a", "010");
    }

    @Test
    void emptyItemsAreSkippedAndAnEmptyListIsUnset() {
        assertThat(parse("checks:\n  allow:\n    - loopback\n    -\n    - nodes, link-local")
                        .checks()
                        .allowed())
                .containsExactlyInAnyOrder(RestrictedTarget.values());
        assertThat(parse("dns: {domain: []}\neureka: {peers: []}")).isEqualTo(parse(""));
    }

    @Test
    void aUrlInAListMayHaveACommaInItsPassword() {
        EurekaConfig eureka = parse("eureka: {peers: ['http://u:p,w@a/eureka', 'http://u:p@b, http://u:p@c;http://d']}")
                .eureka();
        assertThat(eureka.peers()).hasToString("[http://a:80/eureka, http://b:80, http://c:80, http://d:80]");
        assertThat(eureka.peers().get(0).password()).isEqualTo("p,w");
    }

    @Test
    void theBracketsOfAnIpv6AddressAreNotAList() {
        assertThat(ListSplitter.split("[fd00::1], [::1]")).containsExactly("[fd00::1]", "[::1]");
        assertThat(ListSplitter.split("[\"[::1]:53\", a:53]")).containsExactly("[::1]:53", "a:53");
    }

    private static NodeConfig parse(String yaml) {
        return NodeConfigLoader.parse(MINIMAL + yaml, Map.of());
    }
}
