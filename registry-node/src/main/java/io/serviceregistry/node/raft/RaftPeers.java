package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeAddresses;
import io.serviceregistry.node.config.Port;
import java.util.Collection;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Converts between members and Ratis peers. A peer has three address fields that Ratis does not use here. They store the member's other
 * addresses, which are thus logged, snapshotted and sent to new nodes with the membership. No field is left for a further port;
 * {@code membership.AddressBook} has all addresses.
 */
final class RaftPeers {
    private RaftPeers() {}

    static List<RaftPeer> of(Collection<Member> members) {
        return members.stream().map(RaftPeers::of).toList();
    }

    private static RaftPeer of(Member member) {
        RaftPeer.Builder peer = RaftPeer.newBuilder()
                .setId(member.id())
                .setAddress(member.raft().toString());
        NodeAddresses addresses = member.addresses();
        addresses.find(Port.GRPC).ifPresent(grpc -> peer.setClientAddress(grpc.toString()));
        addresses.find(Port.PEER).ifPresent(to -> peer.setAdminAddress(to.toString()));
        addresses.find(Port.HTTP).ifPresent(http -> peer.setDataStreamAddress(http.toString()));
        return peer.build();
    }

    static Member member(RaftPeer peer) {
        return new Member(peer.getId().toString(), NodeAddresses.parse(port -> switch (port) {
            case RAFT -> peer.getAddress();
            case GRPC -> peer.getClientAddress();
            case PEER -> peer.getAdminAddress();
            case HTTP -> peer.getDataStreamAddress();
        }));
    }
}
