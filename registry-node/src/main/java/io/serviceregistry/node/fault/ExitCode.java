package io.serviceregistry.node.fault;

/** The exit codes of a node process. Avoids the codes that the JVM uses: 1, 3 (out of memory), and 128 plus a signal number. */
public enum ExitCode {
    /** The node stopped on request. */
    OK(0),
    /** The command line is invalid. */
    USAGE(2),
    /** The configuration is invalid. */
    CONFIG(10),
    /** A port is already in use. */
    PORT_BUSY(11),
    /** The data directory is not writable, is in use, or belongs to another node or cluster. */
    DATA_DIRECTORY(12),
    /** The node failed to start for a reason that has no exit code of its own. */
    START_FAILED(13),
    /** The backup cannot be restored: it is corrupt, has the same cluster id, or has a format that this version does not support. */
    BACKUP_REFUSED(14),
    /** A member of the cluster from which the backup was taken is, or may be, still running at its old address. */
    OLD_CLUSTER_RUNS(15),
    /** An invariant is violated: applying a log entry threw, an entry cannot be decoded, or a thread died. */
    FAULT(70),
    /** The graceful shutdown timed out. Acknowledged writes are on disk. */
    STOP_TIMEOUT(71),
    /** The Raft log, the term and vote, or a snapshot cannot be written or read, or the disk was stalled for too long. */
    DISK_FAILED(72),
    /** Ratis closed this node's Raft member unexpectedly. */
    RAFT_CLOSED(73),
    /** The node was elected leader but did not become ready in time, or its Raft member never became active in the cluster. */
    NOT_LEADING(74),
    /** The node was removed from the cluster. If restarted with the same data directory, it exits immediately with this code again. */
    REMOVED(75),
    /** The cluster or the data directory is at a feature level that this version does not support. */
    NEWER_LEVEL(76),
    /** The running node found that the cluster rejects its data directory. After a restart, it waits and reports the cause. */
    WRONG_DIRECTORY(77),
    /** A replica has diverged, has failed to restart itself after its cluster was replaced, or exceeds the limit of replicas. */
    REPLICA_REJECTED(78);

    private final int number;

    ExitCode(int number) {
        this.number = number;
    }

    /** Returns the exit code for a kind of fatal error. */
    public static ExitCode of(FaultKind kind) {
        return switch (kind) {
            case BROKEN_INVARIANT -> FAULT;
            case STOP_TIMEOUT -> STOP_TIMEOUT;
            case DISK_FAILED -> DISK_FAILED;
            case RAFT_CLOSED -> RAFT_CLOSED;
            case NOT_LEADING -> NOT_LEADING;
            case REMOVED -> REMOVED;
            case NEWER_LEVEL -> NEWER_LEVEL;
            case WRONG_DIRECTORY -> WRONG_DIRECTORY;
            case REPLICA_REJECTED, CLUSTER_REPLACED -> REPLICA_REJECTED;
        };
    }

    public int number() {
        return number;
    }
}
