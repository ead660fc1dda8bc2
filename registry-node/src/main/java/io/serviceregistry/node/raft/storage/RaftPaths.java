package io.serviceregistry.node.raft.storage;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;

/** Locates the Raft files of a node: the id that names the directory of its Raft group, and the low-water mark. */
public final class RaftPaths {
    private RaftPaths() {}

    /** Returns the Raft group id of a cluster, which is the same on all its nodes and differs between clusters. */
    public static UUID groupUuid(String clusterId) {
        return UUID.nameUUIDFromBytes(("service-registry:" + clusterId).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the path of the low-water mark. It is outside the Raft directory, so that it survives the loss of the log. */
    public static Path lowWaterFile(Path storageDir) {
        return StorageRecovery.siblingFile(storageDir, "low-water-mark");
    }

    static Path groupDirectory(Path storageDir, String clusterId) {
        return storageDir.resolve(groupUuid(clusterId).toString());
    }
}
