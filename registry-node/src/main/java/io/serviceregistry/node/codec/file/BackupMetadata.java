package io.serviceregistry.node.codec.file;

import java.util.List;

/**
 * The fields of a backup header that describe the cluster and node that wrote it. The other header fields come from the state.
 *
 * @param takenAtUnixMillis the wall-clock time of the backup, for display only
 * @param peerAddresses the nodes' peer addresses, as "host:port"
 */
public record BackupMetadata(
        String clusterId, String nodeId, String nodeVersion, long takenAtUnixMillis, List<String> peerAddresses) {
    public BackupMetadata {
        peerAddresses = List.copyOf(peerAddresses);
    }
}
