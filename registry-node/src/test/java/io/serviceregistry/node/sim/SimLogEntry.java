package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * An entry in a simulated Raft log.
 *
 * @param entry the commands, or null for the no-op entry with which a leader starts its term
 * @param proposedNanos the time at which the entry was proposed
 * @param ledNanos the total time for which the cluster had had a running leader when the entry was proposed
 */
record SimLogEntry(long term, long index, @Nullable LogEntry entry, long proposedNanos, long ledNanos) {}
