package io.serviceregistry.cli.cluster;

import io.serviceregistry.client.ReadReplica;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The status of one read replica in a cluster report.
 *
 * @param reported the replica's last report to a voter, or null for a replica of the local cluster that the voter does not list
 */
public record ReplicaStatusReport(
        MemberDescriptor descriptor, @Nullable ReadReplica reported) {
    static ReplicaStatusReport of(ReadReplica replica) {
        String http = replica.httpAddress().isEmpty() ? null : replica.httpAddress();
        return new ReplicaStatusReport(
                new MemberDescriptor(replica.nodeId(), replica.grpcAddress(), http, "", null, null), replica);
    }

    public String id() {
        return descriptor.id();
    }

    public boolean ready() {
        return descriptor.mayRespond() && reported != null && reported.ready();
    }

    /** Returns a human-readable reason why the replica is not ready, or the empty string if it is. */
    public String problem() {
        if (descriptor.process() != null && !descriptor.mayRespond()) {
            return descriptor.process().name().toLowerCase(Locale.ROOT);
        }
        return reported == null ? "no report" : reported.notReadyReason();
    }
}
