package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.benchmark.compare.LockAndKeyTarget.Contender;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Contenders that acquire and release one lock repeatedly, with a check for overlapping holders. A contender counts as a holder from the
 * response that grants the lock until just before it sends the release. Thread-safe.
 */
final class LockContention {
    private static final int CHECKED_ACQUISITIONS = 30;

    /** Longer than an acquisition takes, so that contenders would overlap if the lock did not exclude them. */
    private static final Executor AFTER_HOLDING =
            CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

    private final String system;
    private final List<Contender> contenders;
    private final AtomicInteger holders = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();

    LockContention(String system, List<Contender> contenders) {
        this.system = system;
        this.contenders = contenders;
    }

    /** Returns callers whose operation is to acquire the lock and release it immediately. */
    List<SimulatedLoadClient> callers() {
        return callers(Runnable::run);
    }

    /**
     * Passes the lock around with a pause in each holder, because an immediate release leaves almost no time for an overlap. Throws {@link
     * IllegalStateException} if a call fails, or if two holders have overlapped in this or any earlier run.
     */
    void verifyMutualExclusion() {
        LoadDriver.preload(callers(AFTER_HOLDING), CHECKED_ACQUISITIONS);
        if (overlaps.get() > 0) {
            throw new IllegalStateException(system + " granted a lock that was still held, " + overlaps + " times");
        }
    }

    private List<SimulatedLoadClient> callers(Executor beforeRelease) {
        return contenders.stream()
                .<SimulatedLoadClient>map(contender -> call -> call.completeWith(contender
                        .acquire()
                        .thenRun(this::onAcquired)
                        .thenRunAsync(holders::decrementAndGet, beforeRelease)
                        .thenCompose(unused -> contender.release())))
                .toList();
    }

    private void onAcquired() {
        if (holders.incrementAndGet() > 1) {
            overlaps.incrementAndGet();
        }
    }
}
