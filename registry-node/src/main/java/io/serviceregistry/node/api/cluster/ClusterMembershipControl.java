package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.replication.MembershipRejectedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Changes the membership and leadership of the cluster. Thread-safe and non-blocking. */
public interface ClusterMembershipControl {
    /**
     * Transfers Raft leadership.
     *
     * @param nodeId the new leader; empty for any node but the current leader
     * @return a future that completes once that node leads, or fails with a {@code NotProposedException}, a
     *     {@link MembershipRejectedException} or an {@code IndeterminateOutcomeException}
     */
    CompletableFuture<Void> transferLeadership(Optional<String> nodeId);

    /**
     * Adds a node that is waiting to join the cluster.
     *
     * @return a future that completes once the node is a voter, or fails like {@link #transferLeadership}
     */
    CompletableFuture<Void> add(ClusterMember member);

    /**
     * Removes a member from the cluster.
     *
     * @return a future that completes once the node is no longer a voter, or fails like {@link #add} or with {@code MEMBER_NOT_FOUND}
     */
    CompletableFuture<Void> remove(String nodeId);

    /**
     * Removes a member that runs with an empty data directory and adds it again, or resumes an interrupted replacement.
     *
     * @return completes once it votes, or exceptionally like {@link #remove}
     */
    CompletableFuture<Void> replace(String nodeId);
}
