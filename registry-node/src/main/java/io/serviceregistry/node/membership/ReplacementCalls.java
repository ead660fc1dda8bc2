package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Address;
import java.util.concurrent.CompletableFuture;

/** Port through which a node requests its own replacement. Thread-safe, never blocks. */
public interface ReplacementCalls {
    /** Sends a request to another node. Completes exceptionally if that node does not respond in time. */
    CompletableFuture<Response> request(String nodeId, Address address, Request request);

    /**
     * A node's request to be replaced.
     *
     * @param incarnation the name of its data directory
     * @param confirmed true if the node has recorded the replacement on its disk; otherwise the leader only checks the preconditions
     */
    record Request(String nodeId, String incarnation, boolean confirmed) {}

    /** The response to a {@link Request}. */
    sealed interface Response {}

    /** The called node is a follower of this leader. */
    record Redirect(String leaderId, Address address) implements Response {}

    /** The caller is a member and can be replaced. Nothing has changed yet. */
    record Eligible() implements Response {}

    /** The caller is a voter. */
    record Done() implements Response {}

    /** The caller was not replaced, and may try again. The reason is empty if the called node knows no leader. */
    record Pending(String reason) implements Response {}
}
