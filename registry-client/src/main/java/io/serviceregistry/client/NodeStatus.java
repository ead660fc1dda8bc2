package io.serviceregistry.client;

import java.time.Duration;
import java.util.List;

/**
 * The status that a registry node reports about itself. The state digest, and the log index and revision in the header, all describe the
 * same state.
 *
 * @param header the responding node and the revision of the response
 * @param version the software version of the node
 * @param ready true if the node has caught up, has a leader and can serve requests
 * @param notReadyReason a human-readable reason why the node is not ready, or empty if it is
 * @param term the current Raft term
 * @param commitIndex the highest log index known to be committed
 * @param stateDigest a hash of the replicated state as 16 hexadecimal digits, equal on all nodes at the same log index
 * @param instances the number of registered instances
 * @param leases the number of leases, including expired ones
 * @param services the number of services with at least one instance
 * @param heldServices up to 100 of the services in self-preservation, as "namespace/service"
 * @param uptime the time since the node's process started
 * @param snapshotIndex the log index of the newest durable snapshot, or 0 if there is none
 * @param diskSlow how long the node's disk has been slow, or zero if it is not slow
 * @param agreement the result of the consistency check against the other nodes
 * @param featureLevel the feature level that the cluster currently uses, starting at 1
 * @param supportedFeatureLevel the highest feature level that the node supports, starting at 1
 * @param tls the TLS status of the node
 * @param accessMode whether the node enforces access control
 */
public record NodeStatus(
        AnswerHeader header,
        String version,
        boolean ready,
        String notReadyReason,
        long term,
        long commitIndex,
        String stateDigest,
        long instances,
        long leases,
        long services,
        List<String> heldServices,
        Duration uptime,
        long snapshotIndex,
        Duration diskSlow,
        StateAgreement agreement,
        int featureLevel,
        int supportedFeatureLevel,
        TlsStatus tls,
        AccessMode accessMode) {

    public NodeStatus {
        heldServices = List.copyOf(heldServices);
    }

    /** Creates the status of a node that does not enforce access control. */
    public NodeStatus(
            AnswerHeader header,
            String version,
            boolean ready,
            String notReadyReason,
            long term,
            long commitIndex,
            String stateDigest,
            long instances,
            long leases,
            long services,
            List<String> heldServices,
            Duration uptime,
            long snapshotIndex,
            Duration diskSlow,
            StateAgreement agreement,
            int featureLevel,
            int supportedFeatureLevel,
            TlsStatus tls) {
        this(
                header,
                version,
                ready,
                notReadyReason,
                term,
                commitIndex,
                stateDigest,
                instances,
                leases,
                services,
                heldServices,
                uptime,
                snapshotIndex,
                diskSlow,
                agreement,
                featureLevel,
                supportedFeatureLevel,
                tls,
                AccessMode.OPEN);
    }

    /** Creates the status of a node that uses neither TLS nor access control. */
    public NodeStatus(
            AnswerHeader header,
            String version,
            boolean ready,
            String notReadyReason,
            long term,
            long commitIndex,
            String stateDigest,
            long instances,
            long leases,
            long services,
            List<String> heldServices,
            Duration uptime,
            long snapshotIndex,
            Duration diskSlow,
            StateAgreement agreement,
            int featureLevel,
            int supportedFeatureLevel) {
        this(
                header,
                version,
                ready,
                notReadyReason,
                term,
                commitIndex,
                stateDigest,
                instances,
                leases,
                services,
                heldServices,
                uptime,
                snapshotIndex,
                diskSlow,
                agreement,
                featureLevel,
                supportedFeatureLevel,
                TlsStatus.OFF);
    }
}
