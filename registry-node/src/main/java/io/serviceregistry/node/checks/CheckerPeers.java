package io.serviceregistry.node.checks;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.node.core.model.InstanceKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends requests to the {@link ClusterChecks} of other nodes. Thread-safe and non-blocking; futures complete on any thread. */
public interface CheckerPeers extends AutoCloseable {
    CompletableFuture<Pulse> pulse(String nodeId, Duration timeout);

    /** Requests a node to run one probe of the health check with this fingerprint. Fails if that node cannot produce a result. */
    CompletableFuture<Finding> secondOpinion(String nodeId, InstanceKey key, long check, Duration timeout);

    @Override
    void close();
}
