package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.NodeStatus;
import java.util.Optional;

/** Asks one node, and only that one, what it knows of itself. Called on several threads at once. */
public interface NodeProbe {
    /**
     * What the node at this address says; empty when it does not answer soon.
     *
     * @throws io.serviceregistry.client.AccessRefusedException when it refuses the caller
     */
    Optional<NodeStatus> ask(String grpcAddress);
}
