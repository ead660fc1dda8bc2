package io.serviceregistry.node.config;

import static io.serviceregistry.node.config.ConfigFixtures.MINIMAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.LoggingConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.common.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests loading valid configurations: defaults, environment variables, and the accepted syntax. */
class NodeConfigLoaderTest {
    @Test
    void omittedKeysHaveTheirDefaults() {
        NodeConfig config = NodeConfigLoader.parse(MINIMAL, Map.of());

        assertThat(config.raft().snapshotBytes()).isEqualTo(64 << 20);
        assertThat(config.lease().tick()).isEqualTo(Duration.ofMillis(50));
        assertThat(config.clusterSettings()).isEqualTo(ClusterSettings.DEFAULT);
        assertThat(config.self().grpc()).hasToString("127.0.0.1:7401");
        assertThat(config.bind(config.self().peer())).hasToString("127.0.0.1:7701");
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void environmentOverridesEveryScalar() {
        NodeConfig config = NodeConfigLoader.parse(
                MINIMAL,
                Map.of(
                        "REGISTRY_CLUSTER_MEMBERS", "a=[::1]:1,h:2,h:3;b=i:1,i:2,i:3;c=j:1,j:2,j:3",
                        "REGISTRY_NODE_ID", "b",
                        "REGISTRY_NODE_BIND_HOST", "0.0.0.0",
                        "REGISTRY_RAFT_SNAPSHOT_SIZE", "1GB",
                        "REGISTRY_LEASE_TICK", "20ms",
                        "REGISTRY_LOG_FORMAT", "json",
                        "REGISTRY_PORT_7401_TCP", "tcp://10.0.0.1:7401"));

        assertThat(config.cluster().members()).extracting(ClusterMember::id).containsExactly("a", "b", "c");
        assertThat(config.cluster().members().get(0).grpc()).hasToString("[::1]:1");
        assertThat(config.bind(config.self().raft())).hasToString("0.0.0.0:3");
        assertThat(config.raft().snapshotBytes()).isEqualTo(1L << 30);
        assertThat(config.lease().tick()).isEqualTo(Duration.ofMillis(20));
        assertThat(config.log().format()).isEqualTo(LoggingConfig.Format.JSON);
    }

    @Test
    void everyKeyIsOverriddenByItsVariable() {
        for (String key : DeclaredSettings.DEFAULTS.keySet()) {
            assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL, Map.of(ConfigKeys.envVariable(key), "~wrong~")))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageStartingWith(key)
                    .hasMessageEndingWith("from " + ConfigKeys.envVariable(key));
        }
        assertThat(NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_NODE_DATA_DIR", "/d"))
                        .node()
                        .dataDir())
                .isEqualTo(Path.of("/d"));
    }

    @Test
    void theHttpAddressIsOptional() {
        assertThat(NodeConfigLoader.parse(MINIMAL, Map.of()).self().http()).isEmpty();
        assertThat(NodeConfigLoader.parse(MINIMAL.replace("raft: \"127", "http: \"h:1\", raft: \"127"), Map.of())
                        .self()
                        .http())
                .hasValueSatisfying(http -> assertThat(http).hasToString("h:1"));
        NodeConfig config = NodeConfigLoader.parse(
                MINIMAL, Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=a:1,a:2,a:3,a:4;n2=b:1,b:2,b:3;n3=c:1,c:2,c:3"));
        assertThat(config.cluster().members())
                .extracting(member -> member.http().map(HostPort::toString).orElse("none"))
                .containsExactly("a:4", "none", "none");
    }

    @Test
    void evenNumberOfMembersWorksWithAWarning() {
        NodeConfig config =
                NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=a:1,a:2,a:3;n2=b:1,b:2,b:3"));
        assertThat(config.warnings()).singleElement().asString().contains("2 members");
    }

    @Test
    void emptyValuesHaveTheirDefaults() {
        String yaml = MINIMAL.replace("}", ", http: }") + """
                  bind-host:
                lease:
                #  tick: 20ms
                raft:
                  request-timeout:
                  snapshot-size: ""
                log: {level: WARN, format: Json}
                """;
        NodeConfig config =
                NodeConfigLoader.parse(yaml, Map.of("REGISTRY_LOG_LEVEL", "", "REGISTRY_CLUSTER_MEMBERS", " "));
        assertThat(config.self().http()).isEmpty();
        assertThat(config.node().bindHost()).isEmpty();
        assertThat(config.lease().tick()).isEqualTo(Duration.ofMillis(50));
        assertThat(config.raft())
                .isEqualTo(NodeConfigLoader.parse(MINIMAL, Map.of()).raft());
        assertThat(config.log().format()).isEqualTo(LoggingConfig.Format.JSON);
        assertThat(config.log().level()).isEqualTo(LoggingConfig.Level.WARN);
        assertThat(NodeConfigLoader.parse(MINIMAL + "  bind-host: 0.0.0.0", Map.of("REGISTRY_NODE_BIND_HOST", ""))
                        .node()
                        .bindHost())
                .isEmpty();
    }

    @Test
    void numbersMayHaveUnderscores() {
        NodeConfig config = NodeConfigLoader.parse(
                MINIMAL + "raft: {snapshot-entries: 200_000}", Map.of("REGISTRY_LIMITS_MAX_INSTANCES", "300_000"));
        assertThat(config.raft().snapshotEntries()).isEqualTo(200_000);
        assertThat(config.limits().maxInstances()).isEqualTo(300_000);
    }

    @Test
    void membersMayEndWithASemicolon() {
        String members = "n1=a:1, a:2, a:3";
        assertThat(NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_CLUSTER_MEMBERS", members + ";\r")))
                .isEqualTo(NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_CLUSTER_MEMBERS", members)));
        assertThatThrownBy(() -> NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_CLUSTER_MEMBERS", ";")))
                .hasMessageStartingWith("cluster.members");
    }

    @Test
    void anIpv6BindHostMayBeInBrackets() {
        assertThat(NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_NODE_BIND_HOST", "[::1]"))
                        .node())
                .isEqualTo(NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_NODE_BIND_HOST", "::1"))
                        .node());
    }

    @Test
    void acceptsTheDocumentedMaximumOfTenDigits() {
        NodeConfig config = NodeConfigLoader.parse(MINIMAL, Map.of("REGISTRY_RAFT_SNAPSHOT_COMMANDS", "1000000000"));

        assertThat(config.raft().snapshotCommands()).isEqualTo(1_000_000_000);
    }
}
