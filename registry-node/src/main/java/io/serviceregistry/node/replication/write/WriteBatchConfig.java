package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.common.ClusterSettings;
import java.time.Duration;

/**
 * Settings for batching writes into log entries.
 *
 * @param tick the interval of leader tasks; a process pause adds at most two ticks to registry time
 * @param maxEntryBytes maximum size of the commands in an entry; one large command may exceed it
 * @param maxEntryCommands maximum number of commands in an entry
 * @param maxInFlight maximum number of entries proposed but not yet applied
 * @param forwardTimeout minimum timeout of a forwarded batch while the leader is unchanged; it also waits for its latest deadline
 * @param retryDelay the delay before a command is retried
 * @param settings the cluster settings that this node proposes when it becomes the leader
 */
public record WriteBatchConfig(
        Duration tick,
        int maxEntryBytes,
        int maxEntryCommands,
        int maxInFlight,
        Duration forwardTimeout,
        Duration retryDelay,
        WriteQueueLimits queueLimits,
        ClusterSettings settings) {
    /**
     * Maximum time that writes are batched behind an unfinished round. A round costs as much as tens of writes, and overlapping rounds
     * compete for CPU, so rounds overlap only if a disk or the network is slow.
     */
    static final long BATCH_DELAY_NANOS = Duration.ofMillis(50).toNanos();

    /** Returns the default write configuration with the given tick, queue limits and cluster settings. */
    public static WriteBatchConfig of(Duration tick, WriteQueueLimits queueLimits, ClusterSettings settings) {
        // 512 KiB and 4,096 commands keep an entry far below its size limit. Four entries in flight keep the disk busy.
        return new WriteBatchConfig(
                tick, 512 << 10, 4_096, 4, Duration.ofSeconds(5), Duration.ofMillis(20), queueLimits, settings);
    }
}
