package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Port to nodes that are asked who they are. Thread-safe, never blocks; completes exceptionally when a node does not answer in time. */
public interface Introductions extends AutoCloseable {
    /** Whoever can reach nodes at their addresses. */
    interface Dialler {
        /** A way to these nodes, by id. */
        Introductions to(Map<String, Address> nodes);
    }

    /** Asks a node who it is. */
    CompletableFuture<Standing> introduce(String nodeId, Duration timeout);

    /** Asks a node who votes; empty unless it leads. */
    CompletableFuture<List<String>> voters(String nodeId, Duration timeout);

    /** Asks a node for the highest feature level that it understands. */
    CompletableFuture<Integer> supportedLevel(String nodeId, Duration timeout);

    /**
     * Invites a node that is new.
     *
     * @param replacement true if the node's directory replaces a lost one
     * @return completes when it has accepted, and remembers so
     */
    CompletableFuture<Void> invite(
            String nodeId, String incarnation, Map<String, String> founders, boolean replacement, Duration timeout);

    @Override
    void close();
}
