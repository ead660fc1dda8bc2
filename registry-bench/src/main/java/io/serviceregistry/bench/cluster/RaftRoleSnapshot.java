package io.serviceregistry.bench.cluster;

import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.testkit.Polling;
import java.util.ArrayList;
import java.util.List;

/**
 * The Raft roles of the nodes of a ready cluster at one point in time.
 *
 * @param nodes the nodes in the order of the queried addresses; exactly one is the leader
 */
public record RaftRoleSnapshot(List<Node> nodes) {

    public record Node(String id, String address, boolean isLeader) {
        public String role() {
            return isLeader ? "leader" : "follower";
        }
    }

    public RaftRoleSnapshot {
        nodes = List.copyOf(nodes);
        long leaders = nodes.stream().filter(Node::isLeader).count();
        if (leaders != 1) {
            throw new IllegalArgumentException("nodes: " + leaders + " leaders (expected: 1)");
        }
    }

    /** Polls the nodes until all are ready and exactly one is the leader. */
    public static RaftRoleSnapshot await(List<String> addresses) {
        List<Node> nodes = new ArrayList<>();
        Polling.await("a single leader at " + addresses, Polling.TIMEOUT, ServerReadinessPoller.INTERVAL, () -> {
            nodes.clear();
            for (String address : addresses) {
                ResponseHeader header = ServerReadinessPoller.untilReady(address, ClientCredentials.NONE)
                        .getHeader();
                nodes.add(new Node(header.getNodeId(), address, header.getRole() == NodeRole.NODE_ROLE_LEADER));
            }
            return nodes.stream().filter(Node::isLeader).count() == 1;
        });
        return new RaftRoleSnapshot(nodes);
    }
}
