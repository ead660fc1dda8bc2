package io.serviceregistry.client;

import io.serviceregistry.proto.v1.StatusResponse;
import java.util.List;
import java.util.Optional;

/**
 * The status or the membership of a node, with the reported values that {@link NodeStatus} lacks. Immutable. This is not a record, so that a
 * release can add values without breaking record patterns.
 *
 * @param <T> {@link NodeStatus} or {@link Member}
 */
public final class NodeDetails<T> {

    private final T value;
    private final StatusResponse status;

    NodeDetails(T value, StatusResponse status) {
        this.value = value;
        this.status = status;
    }

    /** Returns the status or the member that these details describe. */
    public T value() {
        return value;
    }

    /** Returns true while the node restores a damaged log from the leader, during which it is not ready. */
    public boolean repairing() {
        return status.getRepairing();
    }

    /** Returns "host:port" of the node's Consul API, or an empty string if the node does not serve that API or did not respond. */
    public String consulAddress() {
        return status.getConsulAddress();
    }

    /** Returns true if the node keeps the feature level from rising until {@link RegistryClient#finalizeUpgrade} is called. */
    public boolean holdsFeatureLevel() {
        return status.getHoldsFeatureLevel();
    }

    /** Returns why a cluster that was restored from a backup does not grant locks yet, or an empty string if it does. */
    public String locksSuspendedReason() {
        return status.getLocksSuspendedReason();
    }

    /** Returns why the node has suspended lease expiry, or an empty string if it has not or is not the leader. */
    public String expirySuspendedReason() {
        return status.getExpirySuspendedReason();
    }

    /** Returns the cause that {@link #expirySuspendedReason} describes, or empty if the node has not suspended lease expiry. */
    public Optional<ExpirySuspensionCause> expirySuspendedCause() {
        if (expirySuspendedReason().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                switch (status.getExpirySuspendedCause()) {
                    case EXPIRY_SUSPENSION_CAUSE_MINORITY_OVERLOAD -> ExpirySuspensionCause.MINORITY_OVERLOAD;
                    case EXPIRY_SUSPENSION_CAUSE_CLUSTER_OVERLOAD -> ExpirySuspensionCause.CLUSTER_OVERLOAD;
                    case EXPIRY_SUSPENSION_CAUSE_LEADER_STALL -> ExpirySuspensionCause.LEADER_STALL;
                    case EXPIRY_SUSPENSION_CAUSE_REPLICA_SHORTAGE -> ExpirySuspensionCause.REPLICA_SHORTAGE;
                    case EXPIRY_SUSPENSION_CAUSE_REPLICA_OUTAGE -> ExpirySuspensionCause.REPLICA_OUTAGE;
                    case EXPIRY_SUSPENSION_CAUSE_REPLICA_LOSS -> ExpirySuspensionCause.REPLICA_LOSS;
                    case EXPIRY_SUSPENSION_CAUSE_UNSPECIFIED, UNRECOGNIZED -> ExpirySuspensionCause.UNKNOWN;
                });
    }

    /** Returns the ids of the nodes that are behind with their clients, sorted. Empty unless {@link #expirySuspendedCause} is an overload. */
    public List<String> overloadedNodes() {
        return List.copyOf(status.getOverloadedNodesList());
    }

    /** Returns the ids of the voters that acknowledge no log entries, even if they are ready. Empty if the node is not the leader. */
    public List<String> stalledMembers() {
        return List.copyOf(status.getStalledMembersList());
    }

    /** Returns the estimated heap of all stored data. 0 from a release before 1.2. */
    public long dataSizeBytes() {
        return status.getDataSizeBytes();
    }

    /** Returns the cluster's limit on {@link #dataSizeBytes}, or 0 below feature level 12. */
    public long maxDataSizeBytes() {
        return status.getMaxDataSizeBytes();
    }

    /** Returns the highest limit that this node allows. The cluster uses the lowest among its voters. */
    public long supportedDataSizeBytes() {
        return status.getSupportedDataSizeBytes();
    }

    /** Returns true if the node is a read replica. Its role is then {@link NodeRole#FOLLOWER}, although it is not a member. */
    public boolean isReplica() {
        return status.getReplica();
    }

    /** Returns the read replicas that have reported to this voter in the last five minutes and have not shut down, sorted by id. */
    public List<ReadReplica> replicas() {
        return status.getReplicasList().stream().map(ReadReplica::new).toList();
    }

    /** Returns the voter's setting {@code replicas.min-ready}. */
    public int minReadyReplicas() {
        return status.getMinReadyReplicas();
    }
}
