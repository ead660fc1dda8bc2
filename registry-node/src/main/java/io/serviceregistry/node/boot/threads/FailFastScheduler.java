package io.serviceregistry.node.boot.threads;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler, single-threaded by default, that reports any exception from a task as a fatal error. The JDK's scheduler only stores the exception in the
 * task's future and stops repeating the task, so a node that no longer renews leases would still appear healthy.
 */
final class FailFastScheduler extends ScheduledThreadPoolExecutor {
    private final String name;
    private final FaultHandler faults;

    FailFastScheduler(String name, ThreadFactory threads, FaultHandler faults) {
        super(1, threads);
        this.name = name;
        this.faults = faults;
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
        super.afterExecute(task, thrown);
        Throwable failure = thrown != null ? thrown : failureOf(task);
        // During shutdown, it is normal that a task fails to schedule its successor.
        if (failure != null && !(isShutdown() && failure instanceof RejectedExecutionException)) {
            faults.onFault(FaultKind.BROKEN_INVARIANT, "a task failed on thread " + name, failure);
        }
    }

    private static @Nullable Throwable failureOf(Runnable task) {
        if (!(task instanceof Future<?> future) || !future.isDone()) {
            return null; // a periodic task that will run again
        }
        try {
            future.get();
            return null;
        } catch (CancellationException e) {
            return null;
        } catch (ExecutionException e) {
            return e.getCause();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the executor is shutting down
            return null;
        }
    }
}
