package io.serviceregistry.node.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.testkit.NodeConfigs;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebUiConfigTest {
    @ParameterizedTest
    @CsvSource({
        "https://Registry.Example.com/, https://registry.example.com",
        "https://lb:443, https://lb",
        "http://lb:80, http://lb",
        "http://lb:443, http://lb:443",
        "https://lb:8443, https://lb:8443",
        "http://[fd00::1]:80, http://[fd00::1]",
    })
    void formatsOriginsAsBrowsersSendThem(String configured, String origin) {
        assertThat(parse(configured).origins()).containsExactly(origin);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"*", "null", "lb.example.com", "https://*.example.com", "https://lb/ui", "https://a:s3cret@lb"})
    void rejectsAnythingButAnOrigin(String configured) {
        assertThatThrownBy(() -> parse(configured))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("ui.origins", "http[s]://host[:port]")
                .hasMessageNotContaining("s3cret");
    }

    private static WebUiConfig parse(String origin) {
        return NodeConfigs.with("ui: {origins: '" + origin + "'}").ui();
    }
}
