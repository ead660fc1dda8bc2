package io.serviceregistry.client.internal.backup;

import java.time.Instant;

/**
 * The metadata of a backup file.
 *
 * @param clusterId the id of the source cluster; a restored cluster gets a different id
 * @param nodeId the id of the node that wrote the backup
 * @param nodeVersion the software version of that node
 * @param stateFormat the format version of the stored state
 * @param featureLevel the feature level of the cluster, which a node must support to restore the backup
 * @param revision the revision of the stored state
 * @param logIndex the index of the last Raft log entry that the backup includes
 * @param term the Raft term of that entry
 * @param takenAt when the backup was taken, by the clock of the node that wrote it
 * @param services the number of services
 * @param instances the number of instances
 * @param leases the number of leases, including expired ones
 * @param overrides the number of status overrides
 * @param stateDigest the state digest of every node at {@code logIndex}, as 16 hexadecimal digits
 * @param bytes the size of the file
 * @param sha256 the SHA-256 checksum that the file stores for its content, as 64 hexadecimal digits
 */
public record BackupSummary(
        String clusterId,
        String nodeId,
        String nodeVersion,
        long stateFormat,
        int featureLevel,
        long revision,
        long logIndex,
        long term,
        Instant takenAt,
        long services,
        long instances,
        long leases,
        long overrides,
        String stateDigest,
        long bytes,
        String sha256) {}
