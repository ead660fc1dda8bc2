package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.replication.WritePriority;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Bounded write queues, one per priority, drained in the order of {@link WritePriority}. Any thread may offer; one thread drains.
 *
 * <p>Strict priority cannot starve a queue for long, because every queue is bounded and one round drains more than the higher priorities
 * receive under normal load. Under overload, the lower priorities fill up and are shed first, as intended.
 */
final class WriteQueues {
    private static final class BoundedQueue {
        private final Queue<PendingWrite> writes = new ArrayDeque<>();
        private long bytes;
        private long shed;
    }

    private final Map<WritePriority, BoundedQueue> queues = new EnumMap<>(WritePriority.class);
    private final WriteQueueLimits limits;
    private final Semaphore work = new Semaphore(0);

    /** Total number of writes in all queues. Guarded by {@link #queues}. */
    private int waiting;

    WriteQueues(WriteQueueLimits limits) {
        this.limits = limits;
        for (WritePriority priority : WritePriority.values()) {
            queues.put(priority, new BoundedQueue());
        }
    }

    /**
     * Enqueues a write, or returns false if its queue is full. Only the first queued write signals the proposer thread: if that thread
     * leaves writes queued, it is signalled when its round completes, and polls meanwhile.
     */
    boolean offer(PendingWrite write) {
        boolean first;
        synchronized (queues) {
            BoundedQueue queued = queue(write.priority());
            if (queued.writes.size() >= limits.commands() || queued.bytes + write.bytes() > limits.bytes()) {
                queued.shed++;
                return false;
            }
            first = waiting++ == 0;
            queued.writes.add(write);
            queued.bytes += write.bytes();
        }
        if (first) {
            signal();
        }
        return true;
    }

    /**
     * Removes the next writes within the given limits, but at least one if any is queued. Completed writes are dropped. The returned writes
     * are marked as in flight, and the caller must finish each attempt.
     */
    List<PendingWrite> take(int maxCommands, long maxBytes) {
        List<PendingWrite> taken = new ArrayList<>();
        long bytes = 0;
        synchronized (queues) {
            for (BoundedQueue queued : queues.values()) {
                for (PendingWrite next = queued.writes.peek(); next != null; next = queued.writes.peek()) {
                    if (!next.done().isDone()) {
                        if (!taken.isEmpty() && (taken.size() >= maxCommands || bytes + next.bytes() > maxBytes)) {
                            return taken;
                        }
                        if (next.tryStartAttempt()) {
                            taken.add(next);
                            bytes += next.bytes();
                        }
                    }
                    queued.writes.remove();
                    waiting--;
                    queued.bytes -= next.bytes();
                }
            }
        }
        return taken;
    }

    /** Counts a write that was rejected before it was offered. */
    void countShed(WritePriority priority) {
        synchronized (queues) {
            queue(priority).shed++;
        }
    }

    boolean isEmpty() {
        synchronized (queues) {
            return waiting == 0;
        }
    }

    /** Returns the number of writes in the queue of the given priority. */
    int depth(WritePriority priority) {
        synchronized (queues) {
            return queue(priority).writes.size();
        }
    }

    /** Returns the number of writes of the given priority that were rejected because their queue was full. */
    long shed(WritePriority priority) {
        synchronized (queues) {
            return queue(priority).shed;
        }
    }

    /** Wakes the proposer thread so that it checks for work again. */
    void signal() {
        if (work.availablePermits() == 0) {
            work.release();
        }
    }

    /** Blocks until a write is offered, {@link #signal} is called, or the timeout elapses. */
    void awaitSignal(long nanos) throws InterruptedException {
        if (work.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
            work.drainPermits();
        }
    }

    private BoundedQueue queue(WritePriority priority) {
        BoundedQueue queued = queues.get(priority);
        if (queued == null) {
            throw new IllegalStateException("no queue for " + priority);
        }
        return queued;
    }
}
