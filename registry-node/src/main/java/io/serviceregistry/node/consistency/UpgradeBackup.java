package io.serviceregistry.node.consistency;

import java.util.concurrent.CompletableFuture;

/** Takes the backup with which the previous release can be restored after the feature level has risen. Thread-safe and non-blocking. */
public interface UpgradeBackup {
    /** For a node that takes no backups. */
    UpgradeBackup NONE = level -> CompletableFuture.completedFuture(null);

    /** Returns a future that completes once the backup is durable, or without one if the cluster has already reached the level. */
    CompletableFuture<Void> takeBefore(int level);
}
