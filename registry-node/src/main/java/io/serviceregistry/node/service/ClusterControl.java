package io.serviceregistry.node.service;

import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.replication.MembershipRefusedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Changes the membership and leadership of the cluster. Thread-safe and non-blocking. */
public interface ClusterControl {
    /**
     * Transfers Raft leadership.
     *
     * @param nodeId the new leader; empty for any node but the current leader
     * @return a future that completes once that node leads, or fails with a {@code NotProposedException}, a
     *     {@link MembershipRefusedException} or an {@code IndeterminateOutcomeException}
     */
    CompletableFuture<Void> transferLeadership(Optional<String> nodeId);

    /**
     * Adds a node that is waiting to join the cluster.
     *
     * @return a future that completes once the node is a voter, or fails like {@link #transferLeadership}
     */
    CompletableFuture<Void> add(Member member);

    /**
     * Removes a member from the cluster.
     *
     * @return a future that completes once the node is no longer a voter, or fails like {@link #add} or with a
     *     {@link MemberNotFoundException}
     */
    CompletableFuture<Void> remove(String nodeId);

    /**
     * Removes a member that runs with an empty data directory and adds it again, or resumes an interrupted replacement.
     *
     * @return completes once it votes, or exceptionally like {@link #remove}
     */
    CompletableFuture<Void> replace(String nodeId);
}
