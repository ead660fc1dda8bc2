package io.serviceregistry.node.engine;

import io.serviceregistry.node.replication.EventLoopLookup;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The executors to which an engine hands work that must not run on the apply thread.
 *
 * @param timer runs timeouts and other short tasks
 * @param completions completes reads and writes, and builds their responses
 * @param loops event loops, which complete the reads and writes that they started in place of {@code completions}
 * @param watchMarks appends changes to the watch history and wakes subscriptions; runs one task at a time
 * @param watchFanout sends events to watchers
 */
public record EngineThreads(
        ScheduledExecutorService timer,
        Executor completions,
        EventLoopLookup loops,
        Executor watchMarks,
        Executor watchFanout) {}
