package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Decides whether a follower that stays behind sends its clients to other nodes. It does so only while its leader confirms that a majority
 * keeps up, because moving clients among overloaded nodes would add to their load. Thread-safe and non-blocking.
 */
public final class ClientShedding {
    /** The reason that the node gives to its clients and in its status. */
    public static final String REASON = "the node is behind with its clients, and other nodes keep up";

    /** Five seconds of reports. With the default TTL, every client then renews before the leader resumes expiry. */
    private static final int CONFIRMATIONS = 10;

    /** The time after the last confirmation for which clients are sent away, because their departure ends the overload. */
    private static final long KEEP_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private volatile OptionalLong sinceNanos = OptionalLong.empty();
    private String leaderId = "";
    private long confirmations;
    private long confirmedAtNanos;

    public ClientShedding(Clock clock) {
        this.clock = clock;
    }

    /** Ends the shedding if the leader has changed, or has not confirmed it recently. The id is empty if no leader is known. */
    public synchronized void tick(String currentLeaderId) {
        if (!currentLeaderId.equals(leaderId) || clock.monotonicNanos() - confirmedAtNanos >= KEEP_NANOS) {
            end();
        }
        leaderId = currentLeaderId;
    }

    /** Records a leader's response to a report that this node is behind. */
    public synchronized void onResponse(String fromId, boolean majorityKeepsUp) {
        if (!majorityKeepsUp) {
            end();
        } else if (fromId.equals(leaderId)) {
            confirmedAtNanos = clock.monotonicNanos();
            if (++confirmations == CONFIRMATIONS) {
                sinceNanos = OptionalLong.of(confirmedAtNanos);
            }
        }
    }

    /** Returns the monotonic time since which the node has sent its clients away, or empty if it does not. */
    public OptionalLong sinceNanos() {
        return sinceNanos;
    }

    private void end() {
        confirmations = 0;
        sinceNanos = OptionalLong.empty();
    }
}
