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

/** Finds the id that a cluster has got in a disaster recovery. A voter has it on its disk, but a replica stores nothing. */
public final class ClusterIdProbe {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private ClusterIdProbe() {}

    /** Returns the id of the first ready voter, or the configured id if none is ready. Blocks for up to ten seconds. */
    public static String find(NodeConfig config, NodeTls tls, Clock clock) {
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
                            if (response.getReady() && cluster.isConfiguredOrRecovered(response.getClusterId())) {
                                found.complete(response.getClusterId());
                            }
                        }));
            }
            var unused = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, failure) -> found.complete(cluster.id()));
            return found.join();
        }
    }
}
