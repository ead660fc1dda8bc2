package io.serviceregistry.node.checks;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.node.core.model.InstanceKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Port to the {@link ClusterChecks} of the other nodes. Thread-safe, never blocks; answers complete on any thread. */
public interface CheckerPeers extends AutoCloseable {
    CompletableFuture<Pulse> pulse(String nodeId, Duration timeout);

    /** Has a node probe the check with this fingerprint; fails when the node cannot tell. */
    CompletableFuture<Finding> secondOpinion(String nodeId, InstanceKey key, long check, Duration timeout);

    @Override
    void close();
}
