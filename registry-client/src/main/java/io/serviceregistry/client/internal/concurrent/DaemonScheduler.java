package io.serviceregistry.client.internal.concurrent;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A {@link SerialScheduler} that uses one daemon thread and {@code System.nanoTime}. */
public final class DaemonScheduler implements SerialScheduler, AutoCloseable {

    private static final ClientLog log = ClientLog.of(DaemonScheduler.class);

    private final ScheduledThreadPoolExecutor executor;

    public DaemonScheduler(String threadName) {
        this.executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        });
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        schedule(0, task);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // guarded() catches all exceptions
    public void schedule(long delayNanos, Runnable task) {
        try {
            executor.schedule(() -> guarded(task), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("Dropped a task: the client is closed");
        }
    }

    /** Stops the thread, waiting up to one second. Pending tasks are dropped. */
    @Override
    public void close() {
        executor.shutdownNow();
        try {
            executor.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs a task and logs any exception, so that a bug in one task does not affect the others. */
    private static void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("A task of the registry client failed", e);
        }
    }
}
