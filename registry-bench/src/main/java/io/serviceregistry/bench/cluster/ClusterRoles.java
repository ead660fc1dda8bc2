package io.serviceregistry.bench.cluster;

import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * The Raft roles of the nodes of a ready cluster at one point in time.
 *
 * @param nodes the nodes in the order of the queried addresses; exactly one is the leader
 */
public record ClusterRoles(List<Node> nodes) {

    /** A node's id, its client address, and whether it is the leader. */
    public record Node(String id, String address, boolean isLeader) {
        /** Returns "leader" or "follower". */
        public String role() {
            return isLeader ? "leader" : "follower";
        }
    }

    public ClusterRoles {
        nodes = List.copyOf(nodes);
        long leaders = nodes.stream().filter(Node::isLeader).count();
        if (leaders != 1) {
            throw new IllegalArgumentException("nodes: " + leaders + " leaders (expected: 1)");
        }
    }

    /** Polls the nodes until all are ready and exactly one is the leader. */
    public static ClusterRoles await(List<String> addresses) {
        long deadline = System.nanoTime() + NodePoller.TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses) {
                StatusResponse status = NodePoller.untilReady(address, ClientCredentials.NONE);
                nodes.add(new Node(
                        status.getHeader().getNodeId(),
                        address,
                        status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER));
            }
            if (nodes.stream().filter(Node::isLeader).count() == 1) {
                return new ClusterRoles(nodes);
            }
            LockSupport.parkNanos(NodePoller.POLL_NANOS); // an election may be in progress
        }
        throw new IllegalStateException("no single leader within " + NodePoller.TIMEOUT + " at " + addresses);
    }

    /** Returns the role of the node with this id, or "?" if there is no such node. */
    public String of(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .map(Node::role)
                .findFirst()
                .orElse("?");
    }
}
