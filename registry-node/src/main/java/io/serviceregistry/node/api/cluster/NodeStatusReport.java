package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.net.tls.NodeTlsStatus;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.suspension.Suspension;
import java.util.List;
import java.util.function.Predicate;

/**
 * The status of a node, as reported by that node.
 *
 * @param leaderId the id of the leader; empty if none is known
 * @param state the version of the state that {@code stateDigest} and the counts refer to
 * @param availability never {@code ELECTING} in the status of another node, which does not transmit it
 * @param notReadyReason a human-readable reason; empty if the node is ready
 * @param stateDigest the digest of all replicated state
 * @param heldServices the services in self-preservation as {@code namespace/service}, at most {@link #MAX_HELD}
 * @param snapshotIndex the log index of the newest durable snapshot; 0 if there is none
 * @param diskSlowMillis how long the disk has been slow; 0 if it is not slow
 * @param agreement the result of the consistency check against the other nodes
 * @param featureLevel the feature level of the state
 * @param supportedFeatureLevel the highest feature level that the node supports
 * @param holdsFeatureLevel true if the node keeps the feature level from rising automatically
 * @param closed true if the node enforces access control
 * @param repairing true while the node restores a damaged log from the leader
 * @param consulAddress {@code host:port} of the Consul API; empty if the node does not serve it
 * @param locksSuspendedReason why a restored cluster does not grant locks yet; empty if it does
 * @param expirySuspension why this node, as the leader, has suspended lease expiry; {@link Suspension#NONE} if it has not
 * @param stalledMembers the voters that acknowledge no entries; empty if this node is not the leader
 */
public record NodeStatusReport(
        String nodeId,
        Role role,
        String leaderId,
        StateVersion state,
        String version,
        Availability availability,
        String notReadyReason,
        long term,
        long commitIndex,
        long stateDigest,
        long instances,
        long leases,
        long services,
        List<String> heldServices,
        long uptimeMillis,
        long snapshotIndex,
        long diskSlowMillis,
        ConsistencyCheckStatus agreement,
        int featureLevel,
        int supportedFeatureLevel,
        boolean holdsFeatureLevel,
        NodeTlsStatus tls,
        boolean closed,
        boolean repairing,
        String consulAddress,
        String locksSuspendedReason,
        Suspension expirySuspension,
        List<String> stalledMembers,
        DataSizeStatus dataSize,
        ReplicaSetStatus replicas) {
    /** Maximum number of services in self-preservation that a status lists. More would not help, as so many share one cause. */
    public static final int MAX_HELD = 100;

    /** Returns true if the node has recently completed a read barrier, and a leader is known. */
    public boolean ready() {
        return availability == Availability.READY;
    }

    /** Returns true if load balancers should use this node. */
    public boolean acceptsTraffic() {
        return availability != Availability.NOT_READY;
    }

    /** Returns the status of a node that has not yet bootstrapped or joined a cluster. */
    public static NodeStatusReport notJoined(
            String nodeId, String version, String reason, long uptimeMillis, NodeTlsStatus tls) {
        return new NodeStatusReport(
                nodeId,
                Role.NOT_SERVING,
                "",
                new StateVersion(0, 0, 0),
                version,
                Availability.NOT_READY,
                reason,
                0,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                uptimeMillis,
                0,
                0,
                ConsistencyCheckStatus.NONE,
                FeatureLevel.FIRST,
                FeatureLevel.NEWEST,
                false,
                tls,
                false,
                false,
                "",
                "",
                Suspension.NONE,
                List.of(),
                DataSizeStatus.UNKNOWN,
                ReplicaSetStatus.NONE);
    }

    public NodeStatusReport {
        heldServices = List.copyOf(heldServices);
        stalledMembers = List.copyOf(stalledMembers);
    }

    /** Returns a copy that lists only those services in self-preservation that match the predicate. */
    public NodeStatusReport filterServices(Predicate<String> visible) {
        return new NodeStatusReport(
                nodeId,
                role,
                leaderId,
                state,
                version,
                availability,
                notReadyReason,
                term,
                commitIndex,
                stateDigest,
                instances,
                leases,
                services,
                heldServices.stream().filter(visible).toList(),
                uptimeMillis,
                snapshotIndex,
                diskSlowMillis,
                agreement,
                featureLevel,
                supportedFeatureLevel,
                holdsFeatureLevel,
                tls,
                closed,
                repairing,
                consulAddress,
                locksSuspendedReason,
                expirySuspension,
                stalledMembers,
                dataSize,
                replicas);
    }
}
