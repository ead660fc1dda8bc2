package io.serviceregistry.client.internal.backup;

/** A callback that receives the progress of a backup download. Called on the thread that requested the backup. */
@FunctionalInterface
public interface BackupProgress {
    /** A callback that ignores the progress. */
    BackupProgress NONE = (address, bytes) -> {};

    /**
     * Called with the total number of backup bytes written so far. If the total decreases, the node failed and the download has restarted
     * from another node.
     *
     * @param address the "host:port" address of the node that is sending the backup
     */
    void written(String address, long bytes);
}
