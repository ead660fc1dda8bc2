package io.serviceregistry.node.peer;

import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.health.HealthCheckPeerClient;
import io.serviceregistry.node.health.HealthCheckerNodeStatus;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.CheckerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PulseRequest;
import io.serviceregistry.proto.peer.v1.SecondOpinionRequest;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Sends health check requests to other nodes over gRPC. Uses dedicated connections, so that hundreds of hanging probes cannot use up the
 * streams that writes need.
 */
public final class HealthCheckGrpcClient implements HealthCheckPeerClient {
    private final PeerGrpcClient links;

    /** Creates a client that connects lazily, on the first call. */
    public HealthCheckGrpcClient(ClusterTopology cluster, OriginSource origin, NodeTls tls, Clock clock) {
        this.links = PeerGrpcClient.of(cluster, origin, tls, clock);
    }

    @Override
    public CompletableFuture<HealthCheckerNodeStatus> checkerStatus(String nodeId, Duration timeout) {
        PulseRequest request =
                PulseRequest.newBuilder().setOrigin(links.origin(nodeId)).build();
        return links.call(nodeId, CheckerServiceGrpc.getPulseMethod(), request, timeout)
                .thenApply(pulse -> new HealthCheckerNodeStatus(
                        pulse.getServing(), pulse.getZone(), Set.copyOf(pulse.getAddressesList())));
    }

    @Override
    public CompletableFuture<ProbeResult> confirm(String nodeId, InstanceKey key, long check, Duration timeout) {
        SecondOpinionRequest.Builder request = SecondOpinionRequest.newBuilder()
                .setOrigin(links.origin(nodeId))
                .setCheck(check);
        request.getKeyBuilder()
                .setNamespace(key.service().namespace())
                .setService(key.service().service())
                .setInstanceId(key.instanceId());
        return links.call(nodeId, CheckerServiceGrpc.getSecondOpinionMethod(), request.build(), timeout)
                .thenApply(found -> switch (found.getStatus()) {
                    case CHECK_STATUS_PASSING -> ProbeResult.passing(found.getOutput());
                    case CHECK_STATUS_WARNING -> ProbeResult.warning(found.getOutput());
                    case CHECK_STATUS_CRITICAL -> ProbeResult.critical(found.getOutput());
                    default ->
                        throw new IllegalArgumentException("status: " + found.getStatusValue() + " (expected: 1..3)");
                });
    }

    @Override
    public void close() {
        links.close();
    }
}
