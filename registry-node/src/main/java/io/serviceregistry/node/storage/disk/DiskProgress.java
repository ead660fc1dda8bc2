package io.serviceregistry.node.storage.disk;

/**
 * Counters of the started and completed disk writes of a node. The difference is the number of writes that await fsync.
 *
 * @param logAppended the index of the last entry appended to the log; decreases if the log is truncated
 * @param logFlushed the index up to which the log is durable
 * @param votesStarted the number of started writes of the Raft term and vote
 * @param votesWritten the number of completed writes of the Raft term and vote
 */
public record DiskProgress(long logAppended, long logFlushed, long votesStarted, long votesWritten) {
    public static final DiskProgress NONE = new DiskProgress(0, 0, 0, 0);
}
