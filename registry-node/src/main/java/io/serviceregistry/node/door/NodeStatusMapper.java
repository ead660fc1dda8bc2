package io.serviceregistry.node.door;

import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.StateAgreement;
import io.serviceregistry.node.service.StatePoint;
import io.serviceregistry.proto.v1.AccessMode;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StateDivergence;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Map;
import java.util.Optional;

/** Converts a node's status to the {@code StatusResponse} of the public API, and parses the responses of other nodes. */
public final class NodeStatusMapper {
    private static final Map<NodeRole, Role> ROLES = EnumPairs.fromSchema(Role.class, NodeRole.class, "NODE_ROLE_");

    private NodeStatusMapper() {}

    public static StatusResponse toSchema(NodeStatus status, HeaderMapper headers) {
        StateAgreement agreement = status.agreement();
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
                .setDiskSlowMillis(status.diskSlowMillis())
                .setFeatureLevel(status.featureLevel())
                .setSupportedFeatureLevel(status.supportedFeatureLevel())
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

    public static NodeStatus fromSchema(StatusResponse status) {
        ResponseHeader header = status.getHeader();
        return new NodeStatus(
                header.getNodeId(),
                ROLES.getOrDefault(header.getRole(), Role.NOT_SERVING),
                header.getLeaderId(),
                new StatePoint(header.getRevision(), header.getLogIndex(), header.getRegistryTimeMillis()),
                status.getVersion(),
                status.getReady(),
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
                new StateAgreement(
                        status.getComparedIndex(),
                        status.getAgreedIndex(),
                        status.getNotComparedList(),
                        status.hasDivergence() ? Optional.of(divergence(status.getDivergence())) : Optional.empty()),
                levelOf(status.getFeatureLevel()),
                levelOf(status.getSupportedFeatureLevel()),
                TlsStatusMapper.fromSchema(status.getTls()),
                status.getAccessMode() == AccessMode.ACCESS_MODE_CLOSED,
                status.getRepairing());
    }

    public static AccessMode accessMode(boolean closed) {
        return closed ? AccessMode.ACCESS_MODE_CLOSED : AccessMode.ACCESS_MODE_OPEN;
    }

    /** Returns the reported feature level, or the first level for an old node that reports none. */
    public static int levelOf(int said) {
        return Math.max(FeatureLevel.FIRST, said);
    }

    private static StateAgreement.Divergence divergence(StateDivergence divergence) {
        return new StateAgreement.Divergence(
                divergence.getLogIndex(), divergence.getDigest(), divergence.getMajorityDigest());
    }
}
