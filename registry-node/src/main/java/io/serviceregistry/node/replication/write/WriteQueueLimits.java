package io.serviceregistry.node.replication.write;

/**
 * The capacity of each write queue.
 *
 * @param commands maximum number of queued commands
 * @param bytes maximum total size of the queued commands
 * @param keyWritesPerSecond maximum rate of commands in the queue of the key-value store
 * @param keyBytesPerSecond maximum rate of bytes in that queue
 */
public record WriteQueueLimits(int commands, long bytes, int keyWritesPerSecond, long keyBytesPerSecond) {
    /** Default capacity: about one second of writes at the highest throughput measured for one Raft group. */
    public static final WriteQueueLimits DEFAULT = new WriteQueueLimits(20_000, 32L << 20);

    /** Creates limits with the default rates for the key-value store. */
    public WriteQueueLimits(int commands, long bytes) {
        this(commands, bytes, 200, 1 << 20);
    }

    public WriteQueueLimits {
        if (commands < 1) {
            throw new IllegalArgumentException("commands: " + commands + " (expected: >= 1)");
        }
        if (bytes < 1 << 20) {
            throw new IllegalArgumentException("bytes: " + bytes + " (expected: >= 1048576)");
        }
    }
}
