package io.serviceregistry.node.lease;

import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome.Renewed;
import io.serviceregistry.node.core.command.RenewLeases;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Writes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Batches the lease renewals from all connections of this node into one command per tick. Thread-safe.
 *
 * <p>Renewals are idempotent, so they are not deduplicated. A renewal that is not written within a second is dropped, because by then the
 * client has tried another node.
 */
public final class RenewalBatcher {
    /** Maximum number of queued lease renewals, equal to ten full commands per tick. Further renewals are rejected. */
    static final int MAX_WAITING_LEASES = 1_000_000;

    private static final Duration BUDGET = Duration.ofSeconds(1);

    private record Waiter(long[] leaseIds, long rightsBefore, CompletableFuture<Result> done) {}

    private final Writes writes;
    private final Object lock = new Object();
    private List<Waiter> waiting = new ArrayList<>();
    private int waitingLeases;
    private long refused;
    private final LongAdder renewals = new LongAdder();
    private final LongAdder batches = new LongAdder();
    private volatile Runnable onFirstWaiting = () -> {};

    public RenewalBatcher(Writes writes) {
        this.writes = writes;
    }

    /**
     * Sets a listener that runs when the first renewal is queued after a tick, so that it can schedule the next {@link #tick}. It must not
     * block.
     */
    public void onFirstWaiting(Runnable listener) {
        onFirstWaiting = listener;
    }

    /**
     * Queues leases for renewal on the next tick.
     *
     * @param leaseIds distinct ids in ascending order, at most {@link RenewLeases#MAX_LEASES}; the caller must not modify the array
     *     afterwards
     * @return a future for a {@link Renewed} outcome that lists only these leases; it fails as described in {@link Writes}
     */
    public CompletableFuture<Result> renew(long[] leaseIds) {
        return renew(leaseIds, RenewLeases.ANY_RIGHTS);
    }

    /** Queues leases for a renewal that is rejected if permissions have changed meanwhile. See {@link RenewLeases#rightsBefore}. */
    public CompletableFuture<Result> renew(long[] leaseIds, long rightsBefore) {
        if (leaseIds.length > RenewLeases.MAX_LEASES) {
            // Fail only this caller now; during the tick, the exception would fail the renewals of all callers.
            throw new IllegalArgumentException(
                    "leaseIds.length: " + leaseIds.length + " (expected: <= " + RenewLeases.MAX_LEASES + ')');
        }
        CompletableFuture<Result> done = new CompletableFuture<>();
        boolean first;
        synchronized (lock) {
            if (waitingLeases + leaseIds.length > MAX_WAITING_LEASES) {
                refused += leaseIds.length;
                done.completeExceptionally(new NotProposedException(Reason.OVERLOADED));
                return done;
            }
            first = waiting.isEmpty();
            waiting.add(new Waiter(leaseIds, rightsBefore, done));
            waitingLeases += leaseIds.length;
        }
        if (first) {
            onFirstWaiting.run();
        }
        return done;
    }

    /** Submits the queued renewals to the log. Called once per tick, by one thread. */
    public void tick() {
        List<Waiter> gathered;
        synchronized (lock) {
            gathered = waiting;
            waiting = new ArrayList<>();
            waitingLeases = 0;
        }
        gathered.stream()
                .collect(Collectors.groupingBy(Waiter::rightsBefore, TreeMap::new, Collectors.toList()))
                .values()
                .forEach(this::writeInParts);
    }

    private void writeInParts(List<Waiter> gathered) {
        int from = 0;
        while (from < gathered.size()) {
            int to = from;
            int size = 0;
            while (to < gathered.size()
                    && (to == from || size + gathered.get(to).leaseIds().length <= RenewLeases.MAX_LEASES)) {
                size += gathered.get(to).leaseIds().length;
                to++;
            }
            write(gathered.subList(from, to), size);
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
    public long refused() {
        synchronized (lock) {
            return refused;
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
                new RenewLeases(sortedDistinct(leaseIds), waiters.get(0).rightsBefore());
        renewals.add(size);
        batches.increment();
        var unused = writes.submit(Lane.RENEWAL, LoggedCommand.internal(command), BUDGET)
                .whenComplete((result, failure) -> {
                    for (Waiter waiter : waiters) {
                        if (failure != null) {
                            waiter.done().completeExceptionally(failure);
                        } else {
                            waiter.done().complete(own(result, waiter.leaseIds()));
                        }
                    }
                });
    }

    private static long[] sortedDistinct(long[] values) {
        Arrays.sort(values);
        int kept = 0;
        for (int i = 0; i < values.length; i++) {
            if (i == 0 || values[i] != values[i - 1]) {
                values[kept++] = values[i];
            }
        }
        return kept == values.length ? values : Arrays.copyOf(values, kept);
    }

    private static Result own(Result all, long[] leaseIds) {
        if (!(all.outcome() instanceof Renewed renewed)) {
            return all;
        }
        return new Result(
                all.position(),
                new Renewed(
                        own(renewed.recovered(), leaseIds),
                        own(renewed.replaced(), leaseIds),
                        own(renewed.unknown(), leaseIds)));
    }

    private static List<Long> own(List<Long> all, long[] leaseIds) {
        return all.isEmpty()
                ? all
                : all.stream()
                        .filter(leaseId -> Arrays.binarySearch(leaseIds, leaseId) >= 0)
                        .toList();
    }
}
