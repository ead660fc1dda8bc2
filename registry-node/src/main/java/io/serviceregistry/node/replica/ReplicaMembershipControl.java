package io.serviceregistry.node.replica;

import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.replication.MembershipRejectedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Rejects the requests that only the leader can serve. A client would retry in vain, because a replica does not tell it the leader's address. */
public record ReplicaMembershipControl(ClusterTopology cluster) implements ClusterMembershipControl {
    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> nodeId) {
        return reject();
    }

    @Override
    public CompletableFuture<Void> add(ClusterMember member) {
        return reject();
    }

    @Override
    public CompletableFuture<Void> remove(String nodeId) {
        return reject();
    }

    @Override
    public CompletableFuture<Void> replace(String nodeId) {
        return reject();
    }

    public CompletableFuture<Void> reject() {
        String voters = cluster.members().stream()
                .map(member -> member.grpc().toString())
                .collect(Collectors.joining(","));
        return CompletableFuture.failedFuture(new MembershipRejectedException(
                "this node is a read replica: send the request to the voters at " + voters));
    }
}
