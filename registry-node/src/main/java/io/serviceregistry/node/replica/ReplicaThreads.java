package io.serviceregistry.node.replica;

import io.serviceregistry.node.replication.EventLoops;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Where a replica does what it must not do on the thread that applies the log.
 *
 * @param timer deadlines; runs short tasks only
 * @param completions where answers are made out of results
 * @param loops complete the reads and writes that they start, in place of {@code completions}
 * @param watchMarks keeps the watches in order; runs one task at a time
 * @param watchFanout sends them what they wait for
 */
public record ReplicaThreads(
        ScheduledExecutorService timer,
        Executor completions,
        EventLoops loops,
        Executor watchMarks,
        Executor watchFanout) {}
