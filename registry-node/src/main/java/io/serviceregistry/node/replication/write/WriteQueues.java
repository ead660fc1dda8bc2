package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.replication.WritePriority;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Bounded write queues, drained in the order of {@link WritePriority}. Each priority has a queue for each {@link WriteCost.Kind}, and these
 * take turns. A queue whose first write must wait for a limit is <em>throttled</em>, and is skipped. Any thread may offer; one thread drains.
 *
 * <p>Strict priority cannot starve a queue for long, because every queue is bounded and one round drains more than the higher priorities
 * receive under normal load. Under overload, the lower priorities fill up and are shed first, as intended.
 */
final class WriteQueues {
    /** Maximum time that a write waits in a throttled queue. Below the timeout of a forwarded batch. */
    static final Duration MAX_THROTTLED = Duration.ofSeconds(4);

    /** The estimated work at which a queue adds no more writes to a batch. */
    static final int MAX_BATCH_ROWS = 4_096;

    /** The average number of writes per round from which callers are so many that waiting for more of them costs less than another round. */
    private static final int BUSY_ROUND_WRITES = 8;

    private static final Duration LINGER = Duration.ofMillis(1);

    private static final Comparator<BoundedQueue> DRAIN_ORDER =
            Comparator.comparing((BoundedQueue queue) -> queue.priority).thenComparingLong(queue -> queue.lastTurn);

    private static final class BoundedQueue {
        private final WritePriority priority;
        private final WriteCost.Kind kind;
        private final Queue<PendingWrite> writes = new ArrayDeque<>();
        private long bytes;
        private long shed;
        private long lastTurn;
        private boolean throttled;

        private BoundedQueue(WritePriority priority, WriteCost.Kind kind) {
            this.priority = priority;
            this.kind = kind;
        }
    }

    /** The queues that have been used, about ten. Guards all mutable state. */
    private final List<BoundedQueue> queues = new ArrayList<>();

    private final KeyWriteRateLimiter keyWrites;
    private final LongSupplier nanos;
    private final WriteQueueLimits limits;
    private final Semaphore work = new Semaphore(0);

    /** Total number of writes in all queues. Guarded by {@link #queues}. */
    private int waiting;

    private long turns;

    /** A moving average of the number of writes per round. Confined to the draining thread. */
    private double averageWrites;

    WriteQueues(WriteQueueLimits limits, LongSupplier nanos) {
        this.limits = limits;
        this.nanos = nanos;
        this.keyWrites = new KeyWriteRateLimiter(limits, nanos.getAsLong());
    }

    /**
     * Enqueues a write, or returns false if its queue is full. Only the first write of a queue signals the proposer thread: if that thread
     * leaves writes queued, it is signalled when its round completes, and polls meanwhile.
     */
    boolean offer(PendingWrite write) {
        boolean first;
        synchronized (queues) {
            BoundedQueue queued = queueOf(write);
            if (!hasRoom(queued, write)) {
                queued.shed++;
                return false;
            }
            first = queued.writes.isEmpty();
            waiting++;
            queued.writes.add(write);
            queued.bytes += write.bytes();
        }
        if (first) {
            signal();
        }
        return true;
    }

    /**
     * Removes the next writes within the given limits, but at least one if any may be taken, and at most one that is heavy. Completed writes
     * are dropped. The returned writes are marked as in flight, and the caller must finish each attempt.
     *
     * @param allowed selects the writes that may be taken now
     */
    List<PendingWrite> take(int maxCommands, long maxBytes, Predicate<WriteCost> allowed) {
        List<PendingWrite> taken = remove(maxCommands, maxBytes, allowed);
        if (!taken.isEmpty()) {
            averageWrites += (taken.size() - averageWrites) / 4;
        }
        return taken;
    }

    private List<PendingWrite> remove(int maxCommands, long maxBytes, Predicate<WriteCost> allowed) {
        List<PendingWrite> taken = new ArrayList<>();
        long bytes = 0;
        boolean hasHeavy = false;
        synchronized (queues) {
            queues.sort(DRAIN_ORDER);
            for (BoundedQueue queued : queues) {
                long rows = 0;
                for (PendingWrite next = peek(queued); next != null && rows < MAX_BATCH_ROWS; next = peek(queued)) {
                    // The largest value fills a batch alone. It may exceed the limit, or any steady load would starve
                    // it.
                    long needed = queued.kind.isLarge() ? 1 : next.bytes();
                    if (!taken.isEmpty() && (taken.size() >= maxCommands || bytes + needed > maxBytes)) {
                        return taken;
                    }
                    if (!allowed.test(next.cost())
                            || (hasHeavy && next.cost().isHeavy())
                            || !tryAcquire(queued, next)) {
                        queued.throttled = true;
                        break;
                    }
                    if (next.tryStartAttempt()) {
                        taken.add(next);
                        bytes += next.bytes();
                        rows += next.cost().rows();
                        hasHeavy |= next.cost().isHeavy();
                        queued.lastTurn = ++turns;
                    }
                    removeFirst(queued);
                }
            }
        }
        return taken;
    }

    /** Rejects a write if it is still waiting in a throttled queue. */
    void shedIfThrottled(PendingWrite write) {
        synchronized (queues) {
            BoundedQueue queued = queueOf(write);
            if (!queued.throttled || !write.tryCancel()) {
                return;
            }
            queued.shed++;
        }
        write.shed();
    }

    boolean isEmpty() {
        synchronized (queues) {
            return waiting == 0;
        }
    }

    /** Returns the number of writes in the queues of the given priority. */
    int depth(WritePriority priority) {
        synchronized (queues) {
            return queuesOf(priority).mapToInt(queue -> queue.writes.size()).sum();
        }
    }

    /** Returns the number of writes of the given priority that were rejected because their queue was full or throttled. */
    long shed(WritePriority priority) {
        synchronized (queues) {
            return queuesOf(priority).mapToLong(queue -> queue.shed).sum();
        }
    }

    /** Wakes the proposer thread so that it checks for work again. */
    void signal() {
        if (work.availablePermits() == 0) {
            work.release();
        }
    }

    /** Blocks until a write is offered, {@link #signal} is called, or the timeout elapses. After a signal, also waits for {@link #linger}. */
    void awaitSignal(long timeoutNanos) throws InterruptedException {
        if (work.tryAcquire(timeoutNanos, TimeUnit.NANOSECONDS)) {
            LockSupport.parkNanos(linger().toNanos());
            work.drainPermits();
        }
    }

    /** Returns how long the next round waits for further writes. Callers that were answered together return one after another. */
    Duration linger() {
        return averageWrites >= BUSY_ROUND_WRITES ? LINGER : Duration.ZERO;
    }

    private boolean hasRoom(BoundedQueue queued, PendingWrite write) {
        if (queued.writes.size() >= limits.commands() || queued.bytes + write.bytes() > limits.bytes()) {
            return false;
        }
        return queued.priority != WritePriority.KEY_VALUE
                || keyWrites.canDrain(
                        queued.kind, queued.writes.size(), queued.bytes, MAX_THROTTLED, nanos.getAsLong());
    }

    private boolean tryAcquire(BoundedQueue queued, PendingWrite write) {
        return queued.priority != WritePriority.KEY_VALUE
                || keyWrites.tryAcquire(queued.kind, write.bytes(), nanos.getAsLong());
    }

    /** Drops the completed writes at the head of a queue, and returns the next write, or null if there is none. */
    private @Nullable PendingWrite peek(BoundedQueue queued) {
        while (!queued.writes.isEmpty() && queued.writes.element().done().isDone()) {
            removeFirst(queued);
        }
        return queued.writes.peek();
    }

    private void removeFirst(BoundedQueue queued) {
        queued.bytes -= queued.writes.remove().bytes();
        queued.throttled &= !queued.writes.isEmpty();
        waiting--;
    }

    private Stream<BoundedQueue> queuesOf(WritePriority priority) {
        return queues.stream().filter(queue -> queue.priority == priority);
    }

    private BoundedQueue queueOf(PendingWrite write) {
        for (BoundedQueue queue : queues) {
            if (queue.priority == write.priority() && queue.kind == write.cost().kind()) {
                return queue;
            }
        }
        BoundedQueue created = new BoundedQueue(write.priority(), write.cost().kind());
        queues.add(created);
        return created;
    }
}
