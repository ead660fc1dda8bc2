package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ReplicaConfigReloaderTest {
    private static final String RESTORED = """
            cluster: {id: restored, members: [{id: n1, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}]}
            node: {data-dir: unused/r1, id: r1, role: replica, grpc-address: "127.0.0.1:4"}
            """;

    private String file = RESTORED;
    private final ReplicaConfigReloader reloader =
            new ReplicaConfigReloader(() -> NodeConfigLoader.parse(file, Map.of()));

    @Test
    void aNewClusterIdCountsOnceItWasReadTwice() {
        assertThat(poll("former")).isEmpty();
        assertThat(poll("former")).contains("restored");
    }

    @Test
    void anUnchangedClusterIdCausesNoRestart() {
        assertThat(poll("restored")).isEmpty();
        assertThat(poll("restored")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("unusableFiles")
    void anUnusableFileIsIgnoredUntilItIsCorrected(String unusable) {
        file = unusable;
        assertThat(reloader.findUsable()).isEmpty();
        assertThat(poll("former")).isEmpty();
        assertThat(poll("former")).isEmpty();

        file = RESTORED;

        assertThat(poll("former")).isEmpty();
        assertThat(poll("former")).contains("restored");
    }

    static Stream<String> unusableFiles() {
        return Stream.of(
                "",
                RESTORED.substring(0, 40),
                RESTORED.replaceFirst("id: r1.*", "id: n1}"),
                RESTORED + "auth: {operators: operators}",
                RESTORED
                        + "insecure: true\ntls: {mode: required, cert: missing.pem, key: missing.key, ca: missing-ca.pem}");
    }

    private Optional<String> poll(String currentId) {
        return reloader.findWithOtherCluster(currentId).map(NodeConfig::cluster).map(cluster -> cluster.id());
    }
}
