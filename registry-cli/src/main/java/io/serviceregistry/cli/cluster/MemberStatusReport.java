package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.NodeRole;
import io.serviceregistry.client.NodeStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The status of one member in a cluster report.
 *
 * @param status the status that the member returned, or null if it returned none
 * @param position the member's log index and state digest, or null if it returned no status
 * @param accessDenied whether the member is running but denied access to the caller
 * @param stalled whether the leader reports that the member acknowledges no log entries
 */
public record MemberStatusReport(
        MemberDescriptor descriptor,
        @Nullable NodeStatus status,
        @Nullable DigestAtIndex position,
        boolean accessDenied,
        boolean stalled) {

    public String id() {
        return descriptor.id();
    }

    /** Returns the member's role or why it has none: leader, follower, candidate, not_serving, stopped, paused, unreachable or refusing. */
    public String role() {
        if (status != null) {
            return status.header().role().name().toLowerCase(Locale.ROOT);
        }
        if (accessDenied) {
            return "refusing";
        }
        return descriptor.process() == null || descriptor.mayRespond()
                ? "unreachable"
                : descriptor.process().name().toLowerCase(Locale.ROOT);
    }

    /** Returns true if the member is a ready leader, or a ready follower that acknowledges entries. */
    public boolean healthy() {
        return status != null
                && status.ready()
                && !stalled
                && (isLeader() || status.header().role() == NodeRole.FOLLOWER);
    }

    /** Returns a human-readable reason why the member is unhealthy, or the empty string if it is healthy. */
    public String problem() {
        if (healthy()) {
            return "";
        }
        if (status != null && status.ready() && stalled) {
            return "acknowledges no log entries";
        }
        return status == null ? role() : status.notReadyReason().isEmpty() ? role() : status.notReadyReason();
    }

    boolean isLeader() {
        return status != null && status.header().role() == NodeRole.LEADER;
    }
}
