package io.serviceregistry.node.testkit;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.testkit.DisposableCluster;
import java.util.Map;

/** Builds configurations from YAML, so that a new setting does not change the tests that use its section. */
public final class NodeConfigs {
    private NodeConfigs() {}

    /** Parses the configuration of a node in a {@link DisposableCluster}. */
    public static NodeConfig disposable(String yaml) {
        return NodeConfigLoader.parse(yaml, DisposableCluster.environment(yaml));
    }

    /** Returns the configuration of a single node with the given sections, such as {@code lease: {tick: 5ms}}. */
    public static NodeConfig with(String sections) {
        String required = """
                cluster: {id: test, members: [{id: n1, grpc: "h:1", peer: "h:2", raft: "h:3", http: "h:4"}]}
                node: {id: n1, data-dir: unused/n1}
                """;
        return NodeConfigLoader.parse(required + sections, Map.of());
    }
}
