package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.NodeStatusProvider;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.replication.LocalLogReader;
import java.util.Map;
import java.util.Optional;

/** The facts about a node's source of the log. Thread-safe and non-blocking. */
interface RoleConditions extends NodeStatusProvider.StorageStatus {
    /** Returns false once the node can get no more entries. */
    boolean isAlive();

    /** Returns true while committed entries wait for the apply thread. */
    boolean hasEntriesToApply();

    /** Returns true if a message of the voter has arrived recently. */
    boolean isInContact(String nodeId);

    LocalLogReader storedEntries();

    /** Returns false if the node always starts empty. */
    boolean storesState();

    /** Returns false while the leader would not suspend lease expiry if this node failed. Until then, the node must not get clients. */
    default boolean isAnnounced() {
        return true;
    }

    /** Returns why the node applies no new entries, if it knows more than that it lacks a leader. */
    default Optional<String> logProblem() {
        return Optional.empty();
    }

    /** Returns the time since which other nodes may have served this node's clients better, if it has had no leader since the given one. */
    default long isolatedSinceNanos(long lastBarrierNanos) {
        return lastBarrierNanos;
    }

    /** Returns false if the node knows that the other voters have no quorum. */
    boolean othersMayHaveQuorum(ClusterEventLog polls);

    /** Records that another node is ready, so the voters that this node has seen exit may be running again. */
    void onQuorumElsewhere(ClusterEventLog polls);

    /** Returns why this node, as the leader of a restored cluster, has failed to query each remote. */
    Map<String, LinkFailure.Kind> remoteFailures();
}
