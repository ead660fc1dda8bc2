package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.internal.call.ConnectionGate;
import java.util.List;

/**
 * Sends lease renewals over one stream per node. Implemented over gRPC, and by a scripted fake in tests.
 *
 * <p>Called on the scheduler's thread. Results are delivered to {@link LeaseRenewer#onResponse} and {@link LeaseRenewer#onStreamBroken} on the same
 * thread, but never before the call that caused them has returned.
 */
public interface RenewalStreams {

    /** Separates an address from the number of a further stream to it. Each such name counts as a node of its own. */
    char STREAM_SEPARATOR = '#';

    /** Returns the address of a node name. */
    static String addressOf(String node) {
        int separator = node.indexOf(STREAM_SEPARATOR);
        return separator < 0 ? node : node.substring(0, separator);
    }

    /** Returns false if a request can be sent to the node now. Otherwise the waiter waits at the {@link ConnectionGate}. */
    default boolean awaitConnection(String node, ConnectionGate.Waiter waiter) {
        return false;
    }

    /** See {@link ConnectionGate#areNodesSlow}. */
    default boolean areNodesSlow() {
        return false;
    }

    /** Sends a renewal request on the stream to a node, and opens the stream if needed. Never blocks. */
    void send(String node, long correlationId, List<Long> leaseIds);

    /** Opens the stream to a node without a request, so that a later one needs no handshake. Never blocks. */
    default void openIdle(String node) {}

    /** Cancels the stream to a node and discards its pending responses. The next request opens a new stream. */
    void reset(String node);

    /** Reports that a node has not responded in time, or cannot renew leases. Never blocks. */
    default void onNodeUnavailable() {}

    /** Describes why the latest renewals have failed. */
    default String describeFailure() {
        return "no node responded in time";
    }
}
