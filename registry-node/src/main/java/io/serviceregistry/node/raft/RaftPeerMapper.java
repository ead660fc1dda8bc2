package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.identity.VoterId;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Converts between members and Ratis peers. A peer has three address fields that Ratis does not use here. They store the member's other
 * addresses, which are thus logged, snapshotted and sent to new nodes with the membership. No field is left for a further port;
 * {@code membership.address.AddressBook} has all addresses.
 */
final class RaftPeerMapper {
    private RaftPeerMapper() {}

    static List<RaftPeer> of(Collection<ClusterMember> members) {
        return members.stream().map(RaftPeerMapper::of).toList();
    }

    private static RaftPeer of(ClusterMember member) {
        RaftPeer.Builder peer = RaftPeer.newBuilder()
                .setId(member.id())
                .setAddress(member.raft().toString());
        NodeAddresses addresses = member.addresses();
        addresses.find(PortType.GRPC).ifPresent(grpc -> peer.setClientAddress(grpc.toString()));
        addresses.find(PortType.PEER).ifPresent(to -> peer.setAdminAddress(to.toString()));
        addresses.find(PortType.HTTP).ifPresent(http -> peer.setDataStreamAddress(http.toString()));
        return peer.build();
    }

    static String nodeId(RaftPeerId voter) {
        return VoterId.nodeIdOf(voter.toString());
    }

    static ClusterMember member(RaftPeer peer) {
        return new ClusterMember(nodeId(peer.getId()), NodeAddresses.parse(port -> switch (port) {
            case RAFT -> peer.getAddress();
            case GRPC -> peer.getClientAddress();
            case PEER -> peer.getAdminAddress();
            case HTTP -> peer.getDataStreamAddress();
        }));
    }
}
