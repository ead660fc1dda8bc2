package io.serviceregistry.node.health;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.node.core.catalog.InstanceKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends requests to the {@link HealthCheckCoordinator} of other nodes. Thread-safe and non-blocking; futures complete on any thread. */
public interface HealthCheckPeerClient extends AutoCloseable {
    CompletableFuture<HealthCheckerNodeStatus> checkerStatus(String nodeId, Duration timeout);

    /** Requests a node to run one probe of the health check with this fingerprint. Fails if that node cannot produce a result. */
    CompletableFuture<ProbeResult> confirm(String nodeId, InstanceKey key, long check, Duration timeout);

    @Override
    void close();
}
