package io.serviceregistry.node.fault;

/** The categories of fatal errors, which guide an operator's diagnosis. Each determines an exit code. */
public enum FaultKind {
    /** A bug or unexpected data: a violated invariant, a log entry that cannot be decoded, or a dead thread. */
    BROKEN_INVARIANT,
    /** The graceful shutdown timed out. */
    STOP_TIMEOUT,
    /** The Raft log, the term and vote, or a snapshot cannot be written or read, or the disk was stalled for too long. */
    DISK_FAILED,
    /** The Raft library closed this node's member unexpectedly. */
    RAFT_CLOSED,
    /** The Raft member is stuck: it is a leader that does not become ready, or it never becomes active in the cluster. */
    NOT_LEADING,
    /** This node was removed from the cluster. */
    REMOVED,
    /** The cluster uses a feature level or a command that this version does not support. */
    NEWER_LEVEL,
    /** The data directory is superseded, is an outdated copy, or belongs to another bootstrap than most members. */
    WRONG_DIRECTORY,
    /** A replica has diverged, or the cluster has too many replicas. */
    REPLICA_REJECTED,
    /** The cluster of a replica was replaced. The process starts a new replica, and exits only if that fails. */
    CLUSTER_REPLACED
}
