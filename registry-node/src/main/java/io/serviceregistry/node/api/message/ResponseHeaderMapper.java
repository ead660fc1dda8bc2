package io.serviceregistry.node.api.message;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogOrigin;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** Builds the {@code ResponseHeader}, which identifies the responding node and the state that the response reflects. Thread-safe. */
public record ResponseHeaderMapper(ClusterTopology cluster, ConsensusView consensus, LongSupplier foundingId) {
    private static final Map<Role, NodeRole> ROLES = ProtoEnumMapper.toSchema(Role.class, NodeRole.class, "NODE_ROLE_");

    /** Returns the response header for a write that was applied at the given log position. */
    public ResponseHeader of(CommandPosition position) {
        return localHeader()
                .setRevision(position.revision())
                .setLogIndex(position.logIndex())
                .setCommandIndex(position.commandIndex())
                .setRegistryTimeMillis(position.timeMillis())
                .build();
    }

    /** Returns the response header for a read, including the age of the data if it is known. For a mirror, it names the remote cluster. */
    public ResponseHeader of(AuthorizedReadView from) {
        return read(from).build();
    }

    /** Like {@link #of(AuthorizedReadView)}, but also names the local cluster. */
    public ResponseHeader withCluster(AuthorizedReadView from) {
        ResponseHeader.Builder header = read(from);
        return (from.origin().isLocal() ? header.setCluster(cluster.id()) : header).build();
    }

    private ResponseHeader.Builder read(AuthorizedReadView from) {
        ResponseHeader.Builder header = withState(localHeader(), from.state());
        from.ageMillis().ifPresent(header::setAgeMillis);
        if (from.isAgeUnknown()) {
            header.setAgeUnknown(true);
        }
        CatalogOrigin origin = from.origin();
        if (!origin.isLocal()) {
            header.setCluster(origin.remoteName())
                    .setClusterId(origin.clusterId())
                    .setFoundingId(from.view().bootstrapId());
        }
        if (origin.stale()) {
            header.setStale(true);
        }
        return header;
    }

    /** Returns the response header for the state in the given view. */
    public ResponseHeader of(CatalogView view) {
        return withState(localHeader(), StateVersion.of(view)).build();
    }

    /** Completes the header of a status, which may be that of another node. */
    public StatusResponse complete(StatusResponse status) {
        return status.toBuilder()
                .setHeader(withClusterIdentity(status.getHeader().toBuilder()))
                .build();
    }

    /** Returns the version of the current member list, or 0 if clients get none. */
    public long membersVersion() {
        return cluster.advertisesMembers() ? membersVersion(cluster.members()) : 0;
    }

    /** Returns a hash of the ids and gRPC addresses, which does not depend on their order and is never 0. */
    public static long membersVersion(List<ClusterMember> members) {
        long sum = 0;
        for (ClusterMember member : members) {
            sum += hash(hash(member.grpc().port(), member.id()), member.grpc().host());
        }
        return sum | 1;
    }

    /** {@link String#hashCode} collides for similar addresses, and its sum does not change if two members swap theirs. */
    private static long hash(long seed, String text) {
        long hash = seed;
        for (int i = 0; i < text.length(); i++) {
            hash = Long.rotateLeft(hash * 0x9E3779B97F4A7C15L + text.charAt(i), 29);
        }
        return Long.rotateLeft(hash * 0x9E3779B97F4A7C15L, 29);
    }

    private ResponseHeader.Builder localHeader() {
        return withClusterIdentity(ResponseHeader.newBuilder()
                .setNodeId(consensus.nodeId())
                .setRole(ProtoEnumMapper.of(ROLES, consensus.role()))
                .setLeaderId(consensus.leaderId().orElse("")));
    }

    private ResponseHeader.Builder withClusterIdentity(ResponseHeader.Builder header) {
        header.setClusterId(cluster.id()).setFoundingId(foundingId.getAsLong());
        cluster.find(header.getLeaderId())
                .filter(leader -> cluster.advertisesMembers())
                .ifPresent(leader -> header.setLeaderAddress(leader.grpc().toString()));
        return header;
    }

    private static ResponseHeader.Builder withState(ResponseHeader.Builder header, StateVersion state) {
        return header.setRevision(state.revision())
                .setLogIndex(state.logIndex())
                .setRegistryTimeMillis(state.timeMillis());
    }
}
