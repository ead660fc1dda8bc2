package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.NodeStatus;
import java.util.List;
import java.util.Optional;

/** Fetches the status of one specific node, without failing over to another. Implementations must be thread-safe. */
public interface NodeStatusSource {
    /**
     * Returns the status of the node at the given address, or empty if it does not respond in time.
     *
     * @throws io.serviceregistry.client.AccessRefusedException if the node denies access
     */
    Optional<Response> fetch(String grpcAddress);

    /** @param stalledMembers the members that acknowledge no log entries, which only a leader reports */
    record Response(NodeStatus status, List<String> stalledMembers) {}
}
