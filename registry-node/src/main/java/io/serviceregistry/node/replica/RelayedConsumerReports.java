package io.serviceregistry.node.replica;

import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.peer.PeerConsumerMapper;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.proto.peer.v1.RelayConsumersRequest;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Fetches the consumers of any node for a replica, which reaches the other replicas only through a voter. */
public record RelayedConsumerReports(PeerGrpcClient peers, VoterTracker voters) implements ConsumerLister.PeerReports {
    @Override
    public List<String> replicaIds() {
        return voters.replicaIds();
    }

    @Override
    public CompletableFuture<NodeConsumerReport> fetch(String nodeId, ConsumerRange range, Duration timeout) {
        if (!ReplicaId.matches(nodeId)) {
            return peers.consumersOf(nodeId, range, timeout);
        }
        String relay = voters.sources().stream().findFirst().orElse("");
        var request = RelayConsumersRequest.newBuilder()
                .setOrigin(peers.origin(relay))
                .setReplicaId(nodeId)
                .setQuery(PeerConsumerMapper.toSchema(range))
                .build();
        return peers.call(relay, ReplicaServiceGrpc.getRelayConsumersMethod(), request, timeout)
                .thenApply(PeerConsumerMapper::fromSchema);
    }
}
