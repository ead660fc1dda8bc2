package io.serviceregistry.node.door;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.ReadView;
import io.serviceregistry.node.service.StatePoint;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.Map;
import java.util.function.LongSupplier;

/** Builds the {@code ResponseHeader}, which identifies the responding node and the state that the response reflects. Thread-safe. */
public final class HeaderMapper {
    private static final Map<Role, NodeRole> ROLES = EnumPairs.toSchema(Role.class, NodeRole.class, "NODE_ROLE_");

    private final Cluster cluster;
    private final ConsensusView consensus;
    private final LongSupplier foundingId;

    public HeaderMapper(Cluster cluster, ConsensusView consensus, LongSupplier foundingId) {
        this.cluster = cluster;
        this.consensus = consensus;
        this.foundingId = foundingId;
    }

    /** Returns the response header for a write that was applied at the given log position. */
    public ResponseHeader of(Position position) {
        return here().setRevision(position.revision())
                .setLogIndex(position.logIndex())
                .setCommandIndex(position.commandIndex())
                .setRegistryTimeMillis(position.timeMillis())
                .build();
    }

    /** Returns the response header for a read, including the age of the data if it is known. */
    public ResponseHeader of(ReadView from) {
        ResponseHeader.Builder header = at(here(), from.state());
        from.ageMillis().ifPresent(header::setAgeMillis);
        if (from.isAgeUnknown()) {
            header.setAgeUnknown(true);
        }
        return header.build();
    }

    /** Returns the response header for the state in the given view. */
    public ResponseHeader of(CatalogView view) {
        return at(here(), StatePoint.of(view)).build();
    }

    /** Returns the response header for a node status, which may be that of another node. */
    public ResponseHeader of(NodeStatus status) {
        return at(header(status.nodeId(), status.role(), status.leaderId()), status.state())
                .build();
    }

    private ResponseHeader.Builder here() {
        return header(consensus.nodeId(), consensus.role(), consensus.leaderId().orElse(""));
    }

    private ResponseHeader.Builder header(String nodeId, Role role, String leaderId) {
        ResponseHeader.Builder header = ResponseHeader.newBuilder()
                .setClusterId(cluster.id())
                .setFoundingId(foundingId.getAsLong())
                .setNodeId(nodeId)
                .setRole(EnumPairs.of(ROLES, role))
                .setLeaderId(leaderId);
        cluster.find(leaderId)
                .ifPresent(leader -> header.setLeaderAddress(leader.grpc().toString()));
        return header;
    }

    private static ResponseHeader.Builder at(ResponseHeader.Builder header, StatePoint state) {
        return header.setRevision(state.revision())
                .setLogIndex(state.logIndex())
                .setRegistryTimeMillis(state.timeMillis());
    }
}
