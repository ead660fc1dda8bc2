package io.serviceregistry.node.mapper;

import io.serviceregistry.node.api.cluster.Availability;
import io.serviceregistry.node.api.cluster.ConsistencyCheckStatus;
import io.serviceregistry.node.api.cluster.DataSizeStatus;
import io.serviceregistry.node.api.cluster.NodeStatusReport;
import io.serviceregistry.node.api.cluster.ReplicaSetStatus;
import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.ExpirySuspensionCause;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StateDivergence;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Map;
import java.util.Optional;

/** Converts a node's status to the {@code StatusResponse} of the public API, and parses the responses of other nodes. */
public final class NodeStatusMapper {
    private static final Map<NodeRole, Role> ROLES =
            ProtoEnumMapper.fromSchema(Role.class, NodeRole.class, "NODE_ROLE_");
    private static final String CAUSE_PREFIX = "EXPIRY_SUSPENSION_CAUSE_";
    private static final Map<ExpirySuspensionCause, SuspensionCause> CAUSES =
            ProtoEnumMapper.fromSchema(SuspensionCause.class, ExpirySuspensionCause.class, CAUSE_PREFIX);
    private static final Map<SuspensionCause, ExpirySuspensionCause> CAUSES_TO_SCHEMA =
            ProtoEnumMapper.toSchema(SuspensionCause.class, ExpirySuspensionCause.class, CAUSE_PREFIX);

    private NodeStatusMapper() {}

    public static StatusResponse toSchema(NodeStatusReport status, ResponseHeaderMapper headers) {
        ConsistencyCheckStatus agreement = status.agreement();
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(headers.of(status))
                .setVersion(status.version())
                .setReady(status.ready())
                .setNotReadyReason(status.notReadyReason())
                .setTerm(status.term())
                .setCommitIndex(status.commitIndex())
                .setStateDigest(String.format("%016x", status.stateDigest()))
                .setInstances(status.instances())
                .setLeases(status.leases())
                .setServices(status.services())
                .addAllHeldServices(status.heldServices())
                .setUptimeMillis(status.uptimeMillis())
                .setSnapshotIndex(status.snapshotIndex())
                .setRepairing(status.repairing())
                .setConsulAddress(status.consulAddress())
                .setLocksSuspendedReason(status.locksSuspendedReason())
                .setExpirySuspendedReason(status.expirySuspension().reason())
                .setExpirySuspendedCause(ProtoEnumMapper.of(
                        CAUSES_TO_SCHEMA, status.expirySuspension().cause()))
                .addAllOverloadedNodes(status.expirySuspension().overloadedNodes())
                .addAllStalledMembers(status.stalledMembers())
                .setDataSizeBytes(status.dataSize().bytes())
                .setMaxDataSizeBytes(status.dataSize().maxBytes())
                .setSupportedDataSizeBytes(status.dataSize().supportedBytes())
                .setReplica(ReplicaId.matches(status.nodeId()))
                .addAllReplicas(status.replicas().reports().stream()
                        .map(ReplicaStatusMapper::toSchema)
                        .toList())
                .setAwaitsQuorum(status.replicas().awaitsQuorum())
                .setMinReadyReplicas(status.replicas().minReady())
                .setDiskSlowMillis(status.diskSlowMillis())
                .setFeatureLevel(status.featureLevel())
                .setSupportedFeatureLevel(status.supportedFeatureLevel())
                .setHoldsFeatureLevel(status.holdsFeatureLevel())
                .setTls(TlsStatusMapper.toSchema(status.tls()))
                .setAccessMode(accessMode(status.closed()))
                .setComparedIndex(agreement.comparedIndex())
                .setAgreedIndex(agreement.agreedIndex())
                .addAllNotCompared(agreement.notCompared());
        agreement
                .divergence()
                .ifPresent(divergence -> response.setDivergence(StateDivergence.newBuilder()
                        .setLogIndex(divergence.logIndex())
                        .setDigest(divergence.digest())
                        .setMajorityDigest(divergence.majorityDigest())));
        return response.build();
    }

    public static NodeStatusReport fromSchema(StatusResponse status) {
        ResponseHeader header = status.getHeader();
        return new NodeStatusReport(
                header.getNodeId(),
                ROLES.getOrDefault(header.getRole(), Role.NOT_SERVING),
                header.getLeaderId(),
                new StateVersion(header.getRevision(), header.getLogIndex(), header.getRegistryTimeMillis()),
                status.getVersion(),
                Availability.of(status.getReady()),
                status.getNotReadyReason(),
                status.getTerm(),
                status.getCommitIndex(),
                Long.parseUnsignedLong(status.getStateDigest(), 16),
                status.getInstances(),
                status.getLeases(),
                status.getServices(),
                status.getHeldServicesList(),
                status.getUptimeMillis(),
                status.getSnapshotIndex(),
                status.getDiskSlowMillis(),
                new ConsistencyCheckStatus(
                        status.getComparedIndex(),
                        status.getAgreedIndex(),
                        status.getNotComparedList(),
                        status.hasDivergence() ? Optional.of(divergence(status.getDivergence())) : Optional.empty()),
                levelOf(status.getFeatureLevel()),
                levelOf(status.getSupportedFeatureLevel()),
                status.getHoldsFeatureLevel(),
                TlsStatusMapper.fromSchema(status.getTls()),
                status.getAccessMode() == AccessMode.ACCESS_MODE_CLOSED,
                status.getRepairing(),
                status.getConsulAddress(),
                status.getLocksSuspendedReason(),
                new Suspension(
                        CAUSES.getOrDefault(status.getExpirySuspendedCause(), SuspensionCause.UNSPECIFIED),
                        status.getOverloadedNodesList(),
                        status.getExpirySuspendedReason()),
                status.getStalledMembersList(),
                new DataSizeStatus(
                        status.getDataSizeBytes(), status.getMaxDataSizeBytes(), status.getSupportedDataSizeBytes()),
                new ReplicaSetStatus(
                        status.getReplicasList().stream()
                                .map(ReplicaStatusMapper::fromSchema)
                                .toList(),
                        status.getMinReadyReplicas()));
    }

    public static AccessMode accessMode(boolean closed) {
        return closed ? AccessMode.ACCESS_MODE_CLOSED : AccessMode.ACCESS_MODE_OPEN;
    }

    /** Returns the reported feature level, or the first level for an old node that reports none. */
    public static int levelOf(int reported) {
        return Math.max(FeatureLevel.FIRST, reported);
    }

    private static ConsistencyCheckStatus.Divergence divergence(StateDivergence divergence) {
        return new ConsistencyCheckStatus.Divergence(
                divergence.getLogIndex(), divergence.getDigest(), divergence.getMajorityDigest());
    }
}
