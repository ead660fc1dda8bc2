package io.serviceregistry.bench.cluster;

import io.serviceregistry.bench.load.Credentials;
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
    public record Node(String id, String address, boolean leads) {
        /** Returns "leader" or "follower". */
        public String role() {
            return leads ? "leader" : "follower";
        }
    }

    public ClusterRoles {
        nodes = List.copyOf(nodes);
        long leaders = nodes.stream().filter(Node::leads).count();
        if (leaders != 1) {
            throw new IllegalArgumentException("nodes: " + leaders + " leaders (expected: 1)");
        }
    }

    /** Polls the nodes until all are ready and exactly one is the leader. */
    public static ClusterRoles await(List<String> addresses) {
        long deadline = System.nanoTime() + Insisting.PATIENCE.toNanos();
        while (System.nanoTime() - deadline < 0) {
            List<Node> nodes = new ArrayList<>();
            for (String address : addresses) {
                StatusResponse status = Insisting.untilReady(address, Credentials.NONE);
                nodes.add(new Node(
                        status.getHeader().getNodeId(),
                        address,
                        status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER));
            }
            if (nodes.stream().filter(Node::leads).count() == 1) {
                return new ClusterRoles(nodes);
            }
            LockSupport.parkNanos(Insisting.LOOK_AGAIN_NANOS); // an election may be in progress
        }
        throw new IllegalStateException("no single leader within " + Insisting.PATIENCE + " at " + addresses);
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
