package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.value.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Queries the membership state of other nodes, and invites new nodes. Thread-safe and non-blocking. Futures complete exceptionally if a
 * node does not respond in time.
 */
public interface MembershipClient extends AutoCloseable {
    interface Factory {
        /** Returns a client for the given peer addresses, keyed by node id. */
        MembershipClient create(Map<String, HostPort> nodes);
    }

    /** Returns the identity and membership state of a node. */
    CompletableFuture<MembershipInfo> fetchInfo(String nodeId, Duration timeout);

    /** Returns the ids of the voters as reported by a node, or an empty list if that node is not the leader. */
    CompletableFuture<List<String>> voters(String nodeId, Duration timeout);

    /** The highest feature level and limit on data that a node supports. The limit is 0 if the node does not report one. */
    record Capabilities(int level, long dataBytes) {}

    CompletableFuture<Capabilities> capabilities(String nodeId, Duration timeout);

    /**
     * Invites a new node to join the cluster.
     *
     * @param replacement true if the node's data directory replaces a lost one
     * @param joinIndex the proposed join index of the node's voter id
     * @return a future that completes with the node's actual join index, when it has accepted and persisted the invitation
     */
    CompletableFuture<Long> invite(
            String nodeId,
            String incarnation,
            Map<String, String> bootstrapNodes,
            boolean replacement,
            long joinIndex,
            Duration timeout);

    @Override
    void close();
}
