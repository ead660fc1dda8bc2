package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Three nodes with every protocol enabled and a stable leader, started once per JVM. Inject it with {@link Shared}. It is for tests of
 * replication and forwarding; other tests use {@link SharedNode}.
 *
 * <p>A test must not stop or reconfigure a node, and must use a namespace or service names of its own. It must leave no lease behind that
 * expires soon: other tests expect the revision to change only when they write.
 */
final class SharedCluster implements AutoCloseable {
    /** A cluster id that no other test uses, because Ratis registers its metrics and MBeans JVM-wide by group and node id. */
    static final String CLUSTER_ID = "shared-cluster";

    static final String REPLICA = "r1";

    private static final String SETTINGS = """
            eureka: {enabled: true}
            consul: {enabled: true}
            kv: {enabled: true}
            dns: {enabled: true, port: %d}
            """ + InProcessCluster.QUICK_STOP;

    private final Map<String, Integer> dnsPorts = new ConcurrentHashMap<>();
    private final TemporaryDirectory directory = TemporaryDirectory.create(CLUSTER_ID);
    private final InProcessCluster nodes;

    SharedCluster() throws Exception {
        nodes = InProcessCluster.stableLeader(directory.path(), CLUSTER_ID, id -> SETTINGS.formatted(dnsPort(id)));
        nodes.startReplica(REPLICA);
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(allIds().stream().map(nodes::status))
                        .allMatch(StatusResponse::getReady)
                        .allMatch(status -> status.getFeatureLevel() == status.getSupportedFeatureLevel()));
    }

    InProcessCluster nodes() {
        return nodes;
    }

    /** Returns the read replica and the voters. */
    List<String> allIds() {
        return Stream.concat(Stream.of(REPLICA), nodes.ids().stream()).toList();
    }

    int dnsPort(String nodeId) {
        return dnsPorts.computeIfAbsent(nodeId, unused -> FreePorts.find(1).get(0));
    }

    @Override
    public void close() throws Exception {
        try (directory) {
            nodes.close();
        }
    }
}
