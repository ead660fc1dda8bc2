package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.value.HostPort;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Requests the identity of whichever node listens at an address. Thread-safe and non-blocking. */
public interface IdentityProbeClient extends AutoCloseable {
    /** How the cluster id of a responding node relates to that of this node. Each recovery derives a new id from the configured one. */
    enum Lineage {
        SAME,
        ONLY_THIS_RECOVERED,
        ONLY_OTHER_RECOVERED,
        BOTH_RECOVERED
    }

    /**
     * The identity that a node reported.
     *
     * @param bootstrap the hash of its bootstrap, which can also be derived from the response of an earlier release
     * @param header null if the node runs an earlier release, or has not joined yet
     * @param waiting true if the node does not run Raft
     */
    record Response(
            String nodeId, String bootstrap, @Nullable IdentityHeader header, boolean waiting, Lineage lineage) {}

    /** Returns a future that fails if no node of this cluster or of one of its recoveries responds in time, or if that node is new and knows of no recovery. */
    CompletableFuture<Response> probe(HostPort address, Duration timeout);

    /** Closes the connections to all other addresses. */
    void retainConnections(Set<HostPort> addresses);

    @Override
    void close();
}
