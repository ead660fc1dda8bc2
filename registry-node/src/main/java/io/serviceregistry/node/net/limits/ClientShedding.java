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

    /**
     * The time for which a node must be behind, and the longest gap between its reports in that time. With the default TTL and grace
     * period, every client then renews before the leader resumes expiry.
     */
    private static final long LASTING_NANOS = Duration.ofSeconds(5).toNanos();

    /** The time after the last confirmation for which clients are sent away, because their departure ends the overload. */
    private static final long KEEP_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private volatile OptionalLong sinceNanos = OptionalLong.empty();
    private String leaderId = "";
    private OptionalLong firstConfirmedNanos = OptionalLong.empty();
    private long confirmedAtNanos;

    public ClientShedding(Clock clock) {
        this.clock = clock;
    }

    /** Ends the shedding if the leader has changed, or has not confirmed it recently. The id is empty if no leader is known. */
    public synchronized void tick(String currentLeaderId) {
        long maxGapNanos = sinceNanos.isPresent() ? KEEP_NANOS : LASTING_NANOS;
        if (!currentLeaderId.equals(leaderId) || clock.monotonicNanos() - confirmedAtNanos >= maxGapNanos) {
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
            if (firstConfirmedNanos.isEmpty()) {
                firstConfirmedNanos = OptionalLong.of(confirmedAtNanos);
            } else if (sinceNanos.isEmpty() && confirmedAtNanos - firstConfirmedNanos.getAsLong() >= LASTING_NANOS) {
                sinceNanos = OptionalLong.of(confirmedAtNanos);
            }
        }
    }

    /** Returns the monotonic time since which the node has sent its clients away, or empty if it does not. */
    public OptionalLong sinceNanos() {
        return sinceNanos;
    }

    private void end() {
        firstConfirmedNanos = OptionalLong.empty();
        sinceNanos = OptionalLong.empty();
    }
}
