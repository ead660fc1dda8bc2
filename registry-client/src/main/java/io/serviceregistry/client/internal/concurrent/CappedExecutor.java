package io.serviceregistry.client.internal.concurrent;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks on a limited number of another executor's threads, so that a burst of responses does not start a thread for each of them.
 *
 * <p>A task that blocks does not count towards the limit. An application's callback may wait for another call, whose response needs this
 * executor too, so a strict limit could deadlock. The calls in flight bound the queue. Thread-safe.
 */
public final class CappedExecutor implements Executor {
    private static final ClientLog log = ClientLog.of(CappedExecutor.class);

    /** Interval of the search for blocked tasks, which runs only while tasks are queued. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Number of checks after which a task counts as blocked in any case: a thread that waits for I/O appears to be running. */
    private static final int MAX_CHECKS = 25;

    private final Executor threads;
    private final SerialScheduler scheduler;

    // Guarded by this.
    private final Queue<Runnable> queue = new ArrayDeque<>();
    private final Set<Worker> counted = new HashSet<>();
    private int limit;
    private boolean checkScheduled;

    /** Creates an executor on top of {@code threads}, which must run each task at once on another thread. */
    public CappedExecutor(Executor threads, int limit, SerialScheduler scheduler) {
        this.threads = threads;
        this.limit = limit;
        this.scheduler = scheduler;
    }

    @Override
    public synchronized void execute(Runnable task) {
        if (counted.size() < limit) {
            startWorker(task);
        } else {
            queue.add(task);
            scheduleCheck();
        }
    }

    /** Runs the queued tasks and all later ones at once. Needed when the scheduler stops, which ends the search for blocked tasks. */
    public synchronized void removeLimit() {
        limit = Integer.MAX_VALUE;
        try {
            startQueuedTasks();
        } catch (RuntimeException | Error e) {
            log.warn("Failed to get a thread for a queued callback: {}", e.toString());
        }
    }

    private void startWorker(Runnable first) {
        Worker worker = new Worker();
        threads.execute(() -> worker.work(first));
        counted.add(worker);
    }

    private void scheduleCheck() {
        if (!checkScheduled) {
            scheduler.schedule(CHECK_NANOS, this::replaceBlockedWorkers);
            checkScheduled = true;
        }
    }

    private synchronized void replaceBlockedWorkers() {
        checkScheduled = false;
        if (queue.isEmpty()) {
            return;
        }
        scheduleCheck();
        counted.removeIf(Worker::checkBlocked);
        startQueuedTasks();
    }

    private void startQueuedTasks() {
        while (counted.size() < limit && !queue.isEmpty()) {
            startWorker(queue.element());
            queue.remove(); // only now, because starting a thread can fail
        }
    }

    /** Returns the worker's next task, or null if the queue is empty or the worker was replaced. */
    private synchronized @Nullable Runnable nextTask(Worker worker) {
        counted.remove(worker);
        if (queue.isEmpty() || counted.size() >= limit) {
            return null;
        }
        counted.add(worker);
        worker.checks = 0;
        return queue.remove();
    }

    private final class Worker {
        private volatile @Nullable Thread thread;
        private int checks;

        void work(Runnable first) {
            thread = Thread.currentThread();
            for (Runnable task = first; task != null; task = nextTask(this)) {
                try {
                    task.run();
                } catch (RuntimeException | Error e) {
                    log.error("A callback of the registry client failed", e);
                }
                Thread.interrupted(); // one task's interrupt must not reach the next
            }
        }

        boolean checkBlocked() {
            Thread current = thread;
            if (current == null) {
                return false;
            }
            Thread.State state = current.getState();
            return state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING || ++checks >= MAX_CHECKS;
        }
    }
}
