package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.api.incident.MassExpiry;
import org.jspecify.annotations.Nullable;

/**
 * A cluster event that a node has observed.
 *
 * @param nodeId the affected node, which is the former leader if the leader was lost; empty for events of services
 * @param term the Raft term for leader events, otherwise 0
 * @param heldService {@code namespace/service} for self-preservation events, otherwise empty
 */
public record ClusterEvent(
        Kind kind,
        String nodeId,
        long term,
        String heldService,
        long wallMillis,
        long registryTimeMillis,
        @Nullable MassExpiry massExpiry) {
    /** The type of a cluster event. {@code HOLD_BEGAN} and {@code HOLD_ENDED} refer to self-preservation. */
    public enum Kind {
        NODE_STARTED,
        NODE_STOPPED,
        NODE_LOST,
        NODE_BACK,
        LEADER_ELECTED,
        LEADER_LOST,
        HOLD_BEGAN,
        HOLD_ENDED,
        MASS_EXPIRY
    }

    /** Returns the event of a mass expiry. Its registry time is 0, because the change history does not record it. */
    public static ClusterEvent of(MassExpiry expiry) {
        return new ClusterEvent(Kind.MASS_EXPIRY, "", 0, "", expiry.firstMillis(), 0, expiry);
    }
}
