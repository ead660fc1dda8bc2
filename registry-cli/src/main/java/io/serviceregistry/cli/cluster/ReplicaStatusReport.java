package io.serviceregistry.cli.cluster;

import io.serviceregistry.proto.v1.ReplicaStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The status of one read replica in a cluster report.
 *
 * @param reported the replica's last report to a voter, or null for a replica of the local cluster that the voter does not list
 */
public record ReplicaStatusReport(
        MemberDescriptor descriptor, @Nullable ReplicaStatus reported) {
    static ReplicaStatusReport of(ReplicaStatus replica) {
        String http = replica.getHttpAddress().isEmpty() ? null : replica.getHttpAddress();
        return new ReplicaStatusReport(
                new MemberDescriptor(replica.getNodeId(), replica.getGrpcAddress(), http, "", null, null), replica);
    }

    public String id() {
        return descriptor.id();
    }

    public boolean ready() {
        return descriptor.mayRespond() && reported != null && reported.getReady();
    }

    /** Returns a human-readable reason why the replica is not ready, or the empty string if it is. */
    public String problem() {
        if (descriptor.process() != null && !descriptor.mayRespond()) {
            return descriptor.process().name().toLowerCase(Locale.ROOT);
        }
        return reported == null ? "no report" : reported.getNotReadyReason();
    }
}
