package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.Shared;
import java.time.Duration;
import java.util.Optional;

/**
 * A single node, {@code n1}, with the default protocols and limits, started once per JVM. Inject it with {@link Shared}.
 *
 * <p>A test must not stop or reconfigure the node, and must use a namespace or service names of its own. It cannot rely on the revision or
 * on counters, because leases of earlier tests may expire at any time.
 */
final class SharedNode implements AutoCloseable {
    private static final String CLUSTER_ID = "shared-node";

    private final TemporaryDirectory directory = TemporaryDirectory.create(CLUSTER_ID);
    private final InProcessCluster nodes;

    SharedNode() throws Exception {
        nodes = new InProcessCluster(1, directory.path(), InProcessCluster.QUICK_STOP, CLUSTER_ID, Optional.empty());
        await().atMost(Duration.ofSeconds(60))
                .untilAsserted(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    InProcessCluster nodes() {
        return nodes;
    }

    @Override
    public void close() throws Exception {
        try (directory) {
            nodes.close();
        }
    }
}
