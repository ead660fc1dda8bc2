package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.command.CommandOutcome.Renewed;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Batches the lease renewals from all connections of this node into one command per tick. Thread-safe.
 *
 * <p>Renewals are idempotent, so they are not deduplicated. A renewal is written even if its caller has given up, because it
 * shows that the caller was alive.
 *
 * <p>Apply time grows with the number of leases, so that number is limited for the commands in flight. Requests are queued and limited by
 * their order of magnitude, so a flood of large ones neither builds a backlog in the log nor displaces smaller ones.
 */
public final class RenewalBatcher {
    /** Maximum number of leases in one queue. Further renewals are rejected. */
    static final int MAX_WAITING_LEASES = 1_000_000;

    /** The number of leases in flight at which a queue waits. Allows a million renewals per second with the default tick. */
    static final int MAX_LEASES_IN_FLIGHT = 50_000;

    /** The number of ticks after which a queued renewal is rejected. */
    static final int MAX_WAITING_TICKS = 10;

    /** The default timeout of a call. A renewal that is much older could revive a dead instance. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private record Waiter(long[] leaseIds, long accessRevision, long tick, CompletableFuture<CommandResult> done) {}

    private static final class RenewalQueue {
        private final Queue<Waiter> waiters = new ArrayDeque<>();
        private int waitingLeases;
        private int leasesInFlight;

        private Waiter remove() {
            Waiter first = waiters.remove();
            waitingLeases -= first.leaseIds().length;
            return first;
        }
    }

    private final CommandSubmitter writes;
    private final Object lock = new Object();

    /** The queues of the requests with up to 10, 100 and 1,000 leases, and of larger ones. */
    private final List<RenewalQueue> queues =
            Stream.generate(RenewalQueue::new).limit(4).toList();

    private boolean tickRequested;
    private long ticks;
    private long rejected;
    private final LongAdder renewals = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private volatile Runnable onFirstWaiting = () -> {};

    public RenewalBatcher(CommandSubmitter writes) {
        this.writes = writes;
    }

    /**
     * Sets a listener that runs when the first renewal is queued after a tick, or a tick leaves some queued, so that it can schedule the
     * next {@link #tick}. It must not block.
     */
    public void onFirstWaiting(Runnable listener) {
        onFirstWaiting = listener;
    }

    /**
     * Queues leases for renewal on the next tick.
     *
     * @param leaseIds distinct ids in ascending order, at most {@link RenewLeases#MAX_LEASES}; the caller must not modify the array
     *     afterwards
     * @return a future for a {@link Renewed} outcome that lists only these leases; it fails as described in {@link CommandSubmitter}
     */
    public CompletableFuture<CommandResult> renew(long[] leaseIds) {
        return renew(leaseIds, RenewLeases.ANY_POLICY);
    }

    /** Queues leases for a renewal that is rejected if permissions have changed meanwhile. See {@link RenewLeases#policyBefore}. */
    public CompletableFuture<CommandResult> renew(long[] leaseIds, long accessRevision) {
        if (leaseIds.length > RenewLeases.MAX_LEASES) {
            // Fail only this caller now; during the tick, the exception would fail the renewals of all callers.
            throw new IllegalArgumentException(
                    "leaseIds.length: " + leaseIds.length + " (expected: <= " + RenewLeases.MAX_LEASES + ')');
        }
        CompletableFuture<CommandResult> done = new CompletableFuture<>();
        boolean first;
        synchronized (lock) {
            RenewalQueue queue = queueOf(leaseIds);
            if (queue.waitingLeases + leaseIds.length > MAX_WAITING_LEASES) {
                rejected += leaseIds.length;
                done.completeExceptionally(new NotProposedException(Reason.OVERLOADED));
                return done;
            }
            first = !tickRequested;
            tickRequested = true;
            queue.waiters.add(new Waiter(leaseIds, accessRevision, ticks, done));
            queue.waitingLeases += leaseIds.length;
        }
        if (first) {
            onFirstWaiting.run();
        }
        return done;
    }

    /** Submits the queued renewals to the log. Called once per tick, by one thread. */
    public void tick() {
        List<Waiter> batch = new ArrayList<>();
        List<Waiter> overdue = new ArrayList<>();
        boolean more;
        synchronized (lock) {
            ticks++;
            queues.forEach(queue -> drain(queue, batch, overdue));
            more = queues.stream().anyMatch(queue -> !queue.waiters.isEmpty());
            tickRequested = more;
        }
        batch.stream()
                .collect(Collectors.groupingBy(Waiter::accessRevision, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(this::writeInParts);
        overdue.forEach(waiter -> waiter.done().completeExceptionally(new NotProposedException(Reason.OVERLOADED)));
        if (more) {
            onFirstWaiting.run();
        }
    }

    private void drain(RenewalQueue queue, List<Waiter> batch, List<Waiter> overdue) {
        while (!queue.waiters.isEmpty() && queue.leasesInFlight < MAX_LEASES_IN_FLIGHT) {
            Waiter next = queue.remove();
            queue.leasesInFlight += next.leaseIds().length;
            batch.add(next);
        }
        while (!queue.waiters.isEmpty() && ticks - queue.waiters.element().tick() >= MAX_WAITING_TICKS) {
            Waiter next = queue.remove();
            rejected += next.leaseIds().length;
            overdue.add(next);
        }
    }

    private RenewalQueue queueOf(long[] leaseIds) {
        int index = 0;
        for (int limit = 10; leaseIds.length > limit && index < queues.size() - 1; limit *= 10) {
            index++;
        }
        return queues.get(index);
    }

    private void writeInParts(List<Waiter> batch) {
        int from = 0;
        while (from < batch.size()) {
            int to = from;
            int size = 0;
            while (to < batch.size()
                    && (to == from || size + batch.get(to).leaseIds().length <= RenewLeases.MAX_LEASES)) {
                size += batch.get(to).leaseIds().length;
                to++;
            }
            write(batch.subList(from, to), size);
            from = to;
        }
    }

    /** Returns the number of renewals submitted to the log, whether or not they were committed. */
    public long renewals() {
        return renewals.sum();
    }

    /** Returns the number of batched renewal commands submitted to the log. */
    public long batches() {
        return batches.sum();
    }

    /** Returns the number of renewals rejected because too many were queued. */
    public long rejected() {
        synchronized (lock) {
            return rejected;
        }
    }

    private void write(List<Waiter> waiters, int size) {
        long[] leaseIds = new long[size];
        int at = 0;
        for (Waiter waiter : waiters) {
            System.arraycopy(waiter.leaseIds(), 0, leaseIds, at, waiter.leaseIds().length);
            at += waiter.leaseIds().length;
        }
        RenewLeases command =
                new RenewLeases(sortedDistinct(leaseIds), waiters.get(0).accessRevision());
        renewals.add(size);
        batches.increment();
        var unused = writes.submit(WritePriority.RENEWAL, LoggedCommand.internal(command), TIMEOUT)
                .whenComplete((result, failure) -> {
                    synchronized (lock) {
                        waiters.forEach(
                                waiter -> queueOf(waiter.leaseIds()).leasesInFlight -= waiter.leaseIds().length);
                    }
                    for (Waiter waiter : waiters) {
                        if (failure != null) {
                            waiter.done().completeExceptionally(failure);
                        } else {
                            waiter.done().complete(filterFor(result, waiter.leaseIds()));
                        }
                    }
                });
    }

    private static long[] sortedDistinct(long[] values) {
        Arrays.sort(values);
        int count = 0;
        for (int i = 0; i < values.length; i++) {
            if (i == 0 || values[i] != values[i - 1]) {
                values[count++] = values[i];
            }
        }
        return count == values.length ? values : Arrays.copyOf(values, count);
    }

    private static CommandResult filterFor(CommandResult all, long[] leaseIds) {
        if (!(all.outcome() instanceof Renewed renewed)) {
            return all;
        }
        return new CommandResult(
                all.position(),
                new Renewed(
                        filterFor(renewed.recovered(), leaseIds),
                        filterFor(renewed.replaced(), leaseIds),
                        filterFor(renewed.unknown(), leaseIds)));
    }

    /** Searches the outcome, which is sorted like the command, so that the unknown leases of one caller cost the others no time. */
    private static List<Long> filterFor(List<Long> all, long[] leaseIds) {
        return all.isEmpty()
                ? all
                : Arrays.stream(leaseIds)
                        .filter(leaseId -> Collections.binarySearch(all, leaseId) >= 0)
                        .boxed()
                        .toList();
    }
}
