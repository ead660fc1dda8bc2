package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides which renewal streams stay open: those to the current node, to the {@link StandbyNode}, and to the nodes whose response a lease
 * still needs. Confined to the scheduler's thread.
 */
final class RenewalStreamPool {
    private static final ClientLog log = ClientLog.of(LeaseRenewer.class);

    private final RenewalStreams streams;
    private final RenewalNodeSelector nodes;
    private final OutstandingRenewals outstanding;
    private final StandbyNode standby;
    private final Set<String> open = new HashSet<>();

    RenewalStreamPool(RenewalStreams streams, RenewalNodeSelector nodes, OutstandingRenewals outstanding) {
        this.streams = streams;
        this.nodes = nodes;
        this.outstanding = outstanding;
        this.standby = new StandbyNode(streams);
    }

    /** Returns a copy of the nodes that have a stream. */
    List<String> nodes() {
        return List.copyOf(open);
    }

    void onStarted(TrackedLease lease) {
        standby.onStarted(lease);
    }

    void onStopped(TrackedLease lease) {
        if (standby.onStopped(lease)) {
            closeUnused();
        }
    }

    boolean awaitConnection(String node, ConnectionGate.Waiter waiter) {
        return streams.awaitConnection(node, waiter);
    }

    boolean areNodesSlow() {
        return streams.areNodesSlow();
    }

    /** Sends a request, and opens the stream if needed. Logs an exception, after which the attempt times out normally. */
    void send(String node, long correlationId, List<Long> leaseIds) {
        open.add(node);
        try {
            streams.send(node, correlationId, leaseIds);
        } catch (RuntimeException | Error e) {
            log.error("Failed to send renewals to {}", node, e);
        }
    }

    /** Keeps an idle stream to the node after the current one, if there is another node. */
    void openStandby(long nowNanos) {
        if (nodes.all().size() > 1) {
            String next = nodes.after(nodes.current());
            open.add(next);
            standby.open(next, nowNanos);
        }
    }

    void closeUnused() {
        for (String node : nodes()) {
            if (!node.equals(nodes.current()) && !isIdleStandby(node) && !outstanding.isAwaitedAt(node)) {
                reset(node);
                outstanding.removeAll(node);
            }
        }
    }

    /** Resets the stream on which access was denied, and the idle one, which may have the same token. */
    void resetDenied(String node) {
        reset(node);
        open.stream().filter(this::isIdleStandby).findAny().ifPresent(this::reset);
    }

    void reset(String node) {
        open.remove(node);
        try {
            streams.reset(node);
        } catch (RuntimeException | Error e) {
            log.error("Failed to reset the renewal stream to {}", node, e); // renewals must continue
        }
    }

    void onNodeUnavailable() {
        streams.onNodeUnavailable();
    }

    String describeFailure() {
        return streams.describeFailure();
    }

    private boolean isIdleStandby(String node) {
        return standby.is(node)
                && outstanding.oldest(node) == null
                && nodes.all().size() > 1;
    }
}
