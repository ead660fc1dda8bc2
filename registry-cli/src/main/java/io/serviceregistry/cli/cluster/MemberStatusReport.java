package io.serviceregistry.cli.cluster;

import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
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
        @Nullable StatusResponse status,
        @Nullable DigestAtIndex position,
        boolean accessDenied,
        boolean stalled) {

    public String id() {
        return descriptor.id();
    }

    /** Returns the member's role or why it has none: leader, follower, candidate, not_serving, stopped, paused, unreachable or refusing. */
    public String role() {
        if (status != null) {
            return EnumNames.lowerCase(status.getHeader().getRole());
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
                && status.getReady()
                && !stalled
                && (isLeader() || status.getHeader().getRole() == NodeRole.NODE_ROLE_FOLLOWER);
    }

    /** Returns a human-readable reason why the member is unhealthy, or the empty string if it is healthy. */
    public String problem() {
        if (healthy()) {
            return "";
        }
        if (status != null && status.getReady() && stalled) {
            return "acknowledges no log entries";
        }
        return status == null ? role() : status.getNotReadyReason().isEmpty() ? role() : status.getNotReadyReason();
    }

    boolean isLeader() {
        return status != null && status.getHeader().getRole() == NodeRole.NODE_ROLE_LEADER;
    }
}
