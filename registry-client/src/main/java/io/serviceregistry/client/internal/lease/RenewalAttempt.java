package io.serviceregistry.client.internal.lease;

import java.util.List;

/** One renewal request to one node. Confined to the scheduler's thread. */
final class RenewalAttempt {
    final long correlationId;
    final String node;
    final List<TrackedLease> leases;
    final int turn; // number of nodes tried in this round, including this one
    final long sentNanos;
    final long timeoutNanos;
    boolean timedOut;

    RenewalAttempt(
            long correlationId, String node, List<TrackedLease> leases, int turn, long sentNanos, long timeoutNanos) {
        this.correlationId = correlationId;
        this.node = node;
        this.leases = leases;
        this.turn = turn;
        this.sentNanos = sentNanos;
        this.timeoutNanos = timeoutNanos;
    }

    /** Returns the leases whose latest attempt this is. */
    List<TrackedLease> currentLeases() {
        return leases.stream()
                .filter(lease -> !lease.dropped && lease.attempt == this)
                .toList();
    }

    /** Returns true if one of the leases is a session that is still being renewed. */
    boolean hasSession() {
        return leases.stream().anyMatch(lease -> !lease.dropped && lease.listener.isLossFinal());
    }

    /** Returns true if a lease still needs the response. */
    boolean isAwaited() {
        return leases.stream().anyMatch(lease -> lease.awaits(this));
    }
}
