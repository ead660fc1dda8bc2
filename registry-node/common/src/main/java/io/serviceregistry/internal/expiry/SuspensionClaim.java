package io.serviceregistry.internal.expiry;

import java.util.List;

/**
 * What the status of a leader reports about the suspension of expiry. The {@link HealthyMajorityTimer} accepts it only as far as the run
 * confirms it.
 *
 * @param reason the leader's text, which is only quoted in messages
 */
public record SuspensionClaim(Kind kind, List<String> overloadedNodes, String reason) {

    public static final SuspensionClaim NONE = new SuspensionClaim(Kind.NONE, List.of(), "");

    /** The causes of a suspension, grouped by the observation that confirms them. */
    public enum Kind {
        NONE,
        OVERLOAD,
        LEADER_STALL,
        MISSING_REPLICAS,
        LOST_REPLICA,
        /** The leader runs another release, and reports no cause that this one knows. Any observed cause is accepted. */
        UNKNOWN
    }

    /** Returns true if the leader reports the given cause, or one that is unknown. */
    public boolean mayBe(Kind cause) {
        return kind == cause || kind == Kind.UNKNOWN;
    }
}
