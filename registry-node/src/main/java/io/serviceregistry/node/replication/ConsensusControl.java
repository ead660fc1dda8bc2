package io.serviceregistry.node.replication;

import io.serviceregistry.node.config.cluster.ClusterMember;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads and changes the Raft membership, and transfers leadership. Thread-safe, does not block. */
public interface ConsensusControl {
    /**
     * Returns the members according to this node's log, sorted by id. During a membership change this includes old and new members. Returns
     * the same list instance until the membership changes.
     */
    List<ClusterMember> members();

    /** Notifies the Raft layer that the addresses of some members may have changed. */
    void onAddressChange();

    /**
     * Replaces the set of voters. Must be called on the leader. New voters must already be running, and are caught up first.
     *
     * @param expected the expected current voters; the change is rejected if the actual voters differ
     * @param voters the next voters: a current one with its node id, and a new one with its full voter id
     * @return a future that completes when the change is committed. It fails with {@link NotProposedException} if this node is not the
     *     leader, with {@link MembershipRejectedException} if the change is rejected (for example, while another is in progress), and with
     *     {@link IndeterminateOutcomeException} if the change may still take effect
     */
    CompletableFuture<Void> changeVoters(Collection<ClusterMember> expected, Collection<ClusterMember> voters);

    /**
     * Transfers leadership to another node.
     *
     * @param target the new leader, or empty for any other node
     * @return a future that completes when another node is the leader. It fails with {@link NotProposedException} if this node is not the
     *     leader, with {@link MembershipRejectedException} if the transfer is rejected (for example, during a membership change), and with
     *     {@link IndeterminateOutcomeException} if leadership has not moved within {@code timeout}
     */
    CompletableFuture<Void> transferLeadership(Optional<String> target, Duration timeout);

    /** Sets whether this node may become a candidate in elections (initially true). A current leader does not step down. */
    void setElectable(boolean electable);
}
