package io.serviceregistry.node.replication.write;

import java.util.List;

/**
 * The members that are behind with their clients, as the leader sees them.
 *
 * @param nodeIds sorted, and not empty
 * @param minority true if the leader and a majority keep up, so that clients have other nodes to go to
 */
public record MemberOverload(List<String> nodeIds, boolean minority) {
    String describe() {
        return nodeIds.size() == 1
                ? "node " + nodeIds.get(0) + " is behind with its client connections"
                : "nodes " + String.join(", ", nodeIds) + " are behind with their client connections";
    }
}
