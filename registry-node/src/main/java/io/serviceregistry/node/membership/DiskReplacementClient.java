package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.value.HostPort;
import java.util.concurrent.CompletableFuture;

/** Sends a node's request for the replacement of its lost disk to other nodes. Thread-safe and non-blocking. */
public interface DiskReplacementClient {
    /** Sends a request to another node. Completes exceptionally if that node does not respond in time. */
    CompletableFuture<Response> request(String nodeId, HostPort address, Request request);

    /**
     * A node's request to be replaced.
     *
     * @param incarnation the id of the node's data directory
     * @param confirmed true if the node has recorded the replacement on its disk; otherwise the leader only checks the preconditions
     */
    record Request(String nodeId, String incarnation, boolean confirmed) {}

    sealed interface Response {}

    /** The called node is a follower, and redirects the caller to the given leader. */
    record Redirect(String leaderId, HostPort address) implements Response {}

    /** The caller is a member and can be replaced. Nothing has changed yet. */
    record Eligible() implements Response {}

    /** No replacement remains to be done: the caller is a voter. */
    record Done() implements Response {}

    /** The caller was not replaced, and may retry. The reason is empty if the called node has no known leader. */
    record Pending(String reason) implements Response {}
}
