package io.serviceregistry.node.protocol.grpc;

import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.config.cluster.ClusterMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A fake {@link ClusterMembershipControl} that records every request and reports success. */
public final class RecordingClusterControl implements ClusterMembershipControl {
    public final List<Optional<String>> transfers = new ArrayList<>();
    public final List<ClusterMember> added = new ArrayList<>();
    public final List<String> removed = new ArrayList<>();
    public final List<String> replaced = new ArrayList<>();

    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> nodeId) {
        transfers.add(nodeId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> add(ClusterMember member) {
        added.add(member);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> replace(String nodeId) {
        replaced.add(nodeId);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> remove(String nodeId) {
        removed.add(nodeId);
        return CompletableFuture.completedFuture(null);
    }
}
