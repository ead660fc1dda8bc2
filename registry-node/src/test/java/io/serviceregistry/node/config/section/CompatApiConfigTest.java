package io.serviceregistry.node.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CompatApiConfigTest {
    private static final String WITHOUT_HTTP = """
            cluster: {id: c, members: [{id: n1, grpc: "h:1", peer: "h:2", raft: "h:3"}]}
            node: {id: n1, data-dir: data}
            """;

    @Test
    void anEnabledProtocolRequiresAPort() {
        assertThat(eureka("enabled: Yes, port: 8761").protocol())
                .isEqualTo(new CompatApiConfig("eureka", true, 8761, "default"));
        assertThatThrownBy(() -> eureka("enabled: true")).hasMessageStartingWith("eureka.port: 0");
    }

    @Test
    void everyApiWithAPortIsListed() {
        NodeConfig config = NodeConfigs.with("dns: {enabled: true, port: 53, namespace: shop}");

        assertThat(config.compatApis())
                .contains(
                        config.eureka().protocol(),
                        config.consul().protocol(),
                        config.dns().protocol());
    }

    @Test
    void parsesPeerUrlsAndPrintsThemWithoutPasswords() {
        List<ServerUrl> peers = eureka("peers: 'HTTP://ana:p%40s+s%@eureka_1:8761/eureka/ , https://[::1],'")
                .peers();
        assertThat(peers).hasToString("[http://eureka_1:8761/eureka, https://[::1]:443]");
        assertThat(peers.get(0).password()).isEqualTo("p@s+s%");
        assertThatThrownBy(() -> eureka("peers: 'ana:secret@h'"))
                .isInstanceOf(ConfigException.class)
                .hasMessageNotContaining("secret");
    }

    private static EurekaConfig eureka(String keys) {
        return NodeConfigLoader.parse(WITHOUT_HTTP + "eureka: {" + keys + '}', Map.of())
                .eureka();
    }
}
