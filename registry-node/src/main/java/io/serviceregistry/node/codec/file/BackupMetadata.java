package io.serviceregistry.node.codec.file;

import java.util.List;

/**
 * The fields of a backup header that describe the cluster and node that wrote it. The other header fields come from the state.
 *
 * @param takenAtUnixMillis the wall-clock time of the backup, for display only
 * @param peerAddresses the nodes' peer addresses, as "host:port"
 * @param salvaged true if the state was read from the data directory of a stopped node
 */
public record BackupMetadata(
        String clusterId,
        String nodeId,
        String nodeVersion,
        long takenAtUnixMillis,
        List<String> peerAddresses,
        boolean salvaged) {
    public BackupMetadata {
        peerAddresses = List.copyOf(peerAddresses);
    }

    /** Describes the backup of a running node. */
    public BackupMetadata(
            String clusterId, String nodeId, String nodeVersion, long takenAtUnixMillis, List<String> peerAddresses) {
        this(clusterId, nodeId, nodeVersion, takenAtUnixMillis, peerAddresses, false);
    }
}
