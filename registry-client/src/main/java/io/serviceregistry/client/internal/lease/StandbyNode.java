package io.serviceregistry.client.internal.lease;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The node to which a client with a session keeps an idle renewal stream. Confined to the scheduler's thread.
 *
 * <p>If a node fails, all of its clients reconnect at once, and their handshakes may wait for longer than a TTL. The cluster suspends expiry
 * meanwhile, but a client gives up a session by its own clock. So a session must be able to fail over without a handshake.
 *
 * <p>The stream is opened at a session's first renewal, so that a short-lived lock costs no second connection.
 */
final class StandbyNode {
    /** Limits the connection attempts to a node that is down, because the sessions of a client may be renewed in every tick. */
    private static final long MIN_REOPEN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RenewalStreams streams;
    private @Nullable String node;
    private long openedNanos;
    private int sessions;

    StandbyNode(RenewalStreams streams) {
        this.streams = streams;
    }

    void onStarted(TrackedLease lease) {
        sessions += lease.listener.isLossFinal() ? 1 : 0;
    }

    /** Returns true if the lease was the last session, so that the standby stream is no longer needed. */
    boolean onStopped(TrackedLease lease) {
        sessions -= lease.listener.isLossFinal() ? 1 : 0;
        if (sessions > 0 || node == null) {
            return false;
        }
        node = null;
        return true;
    }

    /** Makes the node the standby, and opens its stream unless that is still open. */
    void open(String next, long nowNanos) {
        if (!is(next) || nowNanos - openedNanos >= MIN_REOPEN_INTERVAL_NANOS) {
            node = next;
            openedNanos = nowNanos;
            streams.openIdle(next);
        }
    }

    boolean is(String other) {
        return other.equals(node);
    }
}
