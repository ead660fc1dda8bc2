package io.serviceregistry.node.replica;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Finds the id that a cluster has got in a disaster recovery. A voter has it on its disk, but a replica stores nothing. */
public final class ClusterIdProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** How long the other voters may still report a recovered id after one has reported the configured id. */
    private static final Duration RECOVERED_ID_WAIT = Duration.ofSeconds(1);

    private ClusterIdProbe() {}

    /**
     * Returns the recovered id of a ready voter, or else the configured id. A recovered id wins, because the cluster that it has replaced may
     * still run. Blocks for up to ten seconds.
     */
    public static String find(NodeConfig config, ClusterLineage lineage, NodeTls tls, Clock clock) {
        ClusterConfig cluster = config.cluster();
        try (PeerGrpcClient peers =
                new FollowedCluster(cluster).newClient(config.self().id(), tls, clock)) {
            CompletableFuture<String> found = new CompletableFuture<>();
            List<CompletableFuture<?>> calls = new ArrayList<>();
            for (ClusterMember voter : cluster.members()) {
                var request = ReplicaReportRequest.newBuilder()
                        .setOrigin(peers.origin(voter.id()))
                        .build();
                calls.add(peers.call(voter.id(), ReplicaServiceGrpc.getReportMethod(), request, TIMEOUT)
                        .thenAccept(response -> {
                            String id = response.getClusterId();
                            if (!response.getReady() || lineage.isSuperseded(response)) {
                                return;
                            }
                            if (id.equals(cluster.configuredId())) {
                                var unused = found.completeOnTimeout(
                                        id, RECOVERED_ID_WAIT.toMillis(), TimeUnit.MILLISECONDS);
                            } else if (cluster.isConfiguredOrRecovered(id)) {
                                found.complete(id);
                            }
                        }));
            }
            var unused = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, failure) -> found.complete(cluster.configuredId()));
            return found.join();
        }
    }
}
