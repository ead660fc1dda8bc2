package io.serviceregistry.bench.cluster;

import io.serviceregistry.bench.load.Credentials;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Who leads and who follows in a cluster that serves, when it was asked.
 *
 * @param nodes in the order of their addresses; one of them leads
 */
public record ClusterRoles(List<Node> nodes) {

    /** One node: what it calls itself, where it takes calls, and whether it leads. */
    public record Node(String id, String address, boolean leads) {
        /** In one word. */
        public String role() {
            return leads ? "leader" : "follower";
        }
    }

    public ClusterRoles {
        nodes = List.copyOf(nodes);
        long leaders = nodes.stream().filter(Node::leads).count();
        if (leaders != 1) {
            throw new IllegalArgumentException("nodes: " + leaders + " lead (expected: 1)");
        }
    }

    /** Asks every node, again and again until all serve and one of them leads. */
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
            LockSupport.parkNanos(
                    Insisting.LOOK_AGAIN_NANOS); // they were asked one after the other, and hold an election
        }
        throw new IllegalStateException("not one leader within " + Insisting.PATIENCE + " at " + addresses);
    }

    /** What a node was. */
    public String of(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .map(Node::role)
                .findFirst()
                .orElse("?");
    }
}
