package io.serviceregistry.node.codec.file;

import io.serviceregistry.node.core.state.StateImage;
import java.util.List;

/**
 * The contents of a backup file that was read and verified.
 *
 * @param peerAddresses the nodes' peer addresses ("host:port") at the time of the backup; empty if the backup has none
 */
public record BackupContents(
        String clusterId, List<String> peerAddresses, long takenAtUnixMillis, boolean salvaged, StateImage image) {
    public BackupContents {
        peerAddresses = List.copyOf(peerAddresses);
    }
}
