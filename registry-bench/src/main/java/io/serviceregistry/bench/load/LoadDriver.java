package io.serviceregistry.bench.load;

import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Paces the calls of a load, with at most one call in flight per caller.
 *
 * <p>In a <b>closed loop</b>, each caller sends its next request as soon as it has a response, so the system determines
 * the throughput. A call is counted if it completes within the measurement period, regardless of when it started, so
 * all parts of the period have equal weight.
 *
 * <p>In an <b>open loop</b>, calls are scheduled at a fixed rate, like those of many independent users. If all callers
 * are busy, a call waits for the first free one. Latency is measured from the scheduled time, so a stall counts against
 * every call that was scheduled during it (no coordinated omission). A call is counted if it was scheduled within the
 * measurement period. All scheduled calls are made; if that overruns the period, throughput is computed over the longer
 * time.
 */
public final class LoadDriver implements AutoCloseable {
    /** The rate that selects a closed loop. */
    public static final double CLOSED_LOOP = 0;

    private static final LoadPhases UNTIMED = new LoadPhases(Duration.ZERO, Duration.ofDays(365));
    private static final long POLL_NANOS = 100_000;

    /**
     * Delays a caller's next request after a failure. Otherwise fast rejections would dominate the measurement, and
     * failures that are reported synchronously would cause unbounded recursion.
     */
    private static final Executor BACKOFF = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run);

    private final @Nullable FixedRateSchedule schedule; // null in a closed loop
    private final long untilNanos;
    private final LongSupplier clock;
    private final CallStatistics statistics;
    private final Deque<Slot> idle = new ArrayDeque<>(); // Guarded by itself.
    private final AtomicLong nextNumber = new AtomicLong();
    private final AtomicInteger busy = new AtomicInteger(1); // the busy callers, plus the pacing thread
    private final CountDownLatch drained = new CountDownLatch(1);
    private volatile long maxCalls = Long.MAX_VALUE;
    private boolean stopsOnFailure;

    /** Creates a driver whose phases start now. It makes no calls yet. */
    LoadDriver(List<SimulatedLoadClient> callers, double perSecond, LoadPhases phases, LongSupplier clock) {
        long startNanos = clock.getAsLong();
        this.schedule = perSecond > 0 ? new FixedRateSchedule(startNanos, perSecond) : null;
        this.untilNanos = startNanos + phases.total().toNanos();
        this.clock = clock;
        this.statistics = new CallStatistics(startNanos + phases.warmUp().toNanos(), untilNanos);
        callers.forEach(caller -> idle.add(new Slot(caller)));
    }

    /** Runs the warm-up and the measurement, and blocks until the last call has completed. */
    public static LoadResult run(List<SimulatedLoadClient> callers, double perSecond, LoadPhases phases) {
        return new LoadDriver(callers, perSecond, phases, System::nanoTime).run();
    }

    /** Like {@link #run}, but on a new thread. */
    public static CompletableFuture<LoadResult> start(
            List<SimulatedLoadClient> callers, double perSecond, LoadPhases phases) {
        return DaemonThreadFactories.supply("load-driver", () -> run(callers, perSecond, phases));
    }

    /** Starts a load on a new thread. It runs until the returned driver is closed. */
    public static LoadDriver startUntilClosed(List<SimulatedLoadClient> callers, double perSecond) {
        LoadDriver driver = new LoadDriver(callers, perSecond, UNTIMED, System::nanoTime);
        DaemonThreadFactories.named("load-driver").newThread(driver::pace).start();
        return driver;
    }

    /** Makes a fixed number of calls, and blocks until the last has completed. */
    public static void runCalls(List<SimulatedLoadClient> callers, double perSecond, long calls) {
        LoadDriver driver = new LoadDriver(callers, perSecond, UNTIMED, System::nanoTime);
        driver.maxCalls = calls;
        driver.run();
    }

    /** Makes a fixed number of calls in a closed loop. Stops and throws {@link IllegalStateException} if one fails. */
    public static void preload(List<SimulatedLoadClient> callers, long calls) {
        LoadDriver driver = new LoadDriver(callers, CLOSED_LOOP, UNTIMED, System::nanoTime);
        driver.maxCalls = calls;
        driver.stopsOnFailure = true;
        LoadResult result = driver.run();
        if (result.failures() > 0) {
            throw new IllegalStateException(
                    "only " + result.acknowledged() + " of " + calls + " calls succeeded: " + result.errors());
        }
    }

    private LoadResult run() {
        pace();
        awaitDrained();
        return result();
    }

    private void pace() {
        try {
            if (schedule == null) {
                busy.addAndGet(idle.size());
                idle.forEach(Slot::next);
            } else {
                for (long wakeAt = startDueCalls(); wakeAt - untilNanos < 0; wakeAt = startDueCalls()) {
                    LockSupport.parkNanos(wakeAt - clock.getAsLong());
                }
            }
        } finally {
            release();
        }
    }

    /** Starts the open-loop calls that are due while callers are idle, and returns the time at which to check again. */
    long startDueCalls() {
        while (true) {
            Slot slot;
            long number;
            long due;
            synchronized (idle) {
                number = nextNumber.get();
                due = number < maxCalls ? Objects.requireNonNull(schedule).dueNanos(number) : untilNanos;
                if (due - untilNanos >= 0 || due - clock.getAsLong() > 0) {
                    return due;
                }
                slot = idle.poll();
                if (slot == null) {
                    return clock.getAsLong() + POLL_NANOS; // A caller that becomes idle starts the call earlier.
                }
                nextNumber.incrementAndGet();
                busy.incrementAndGet();
            }
            slot.call(number, due);
        }
    }

    private void release() {
        if (busy.decrementAndGet() == 0) {
            drained.countDown();
        }
    }

    /** Waits for the last call. Throws if no call starts or ends the run for longer than any call deadline. */
    private void awaitDrained() {
        long started = nextNumber.get();
        while (!Unchecked.get(() -> drained.await(Polling.TIMEOUT.toSeconds(), TimeUnit.SECONDS))) {
            if (started == nextNumber.get()) {
                throw new IllegalStateException("timed out waiting for calls in flight: " + busy);
            }
            started = nextNumber.get();
        }
    }

    /** Returns the result of the calls that have completed. Call only once. */
    public LoadResult result() {
        return statistics.result(schedule == null ? untilNanos : Math.max(untilNanos, clock.getAsLong()));
    }

    /** Starts no more calls, and returns immediately. */
    public void stop() {
        maxCalls = 0;
    }

    /** Starts no more calls, and waits for those in flight. Idempotent. */
    @Override
    public void close() {
        stop();
        awaitDrained();
    }

    /** A caller and its current call. The transport's synchronization makes the fields visible to the callback. */
    private final class Slot implements SimulatedLoadClient.Completion {
        private final SimulatedLoadClient caller;
        private long number;
        private long dueNanos;

        Slot(SimulatedLoadClient caller) {
            this.caller = caller;
        }

        void call(long newNumber, long newDueNanos) {
            number = newNumber;
            dueNanos = newDueNanos;
            caller.call(this);
        }

        /** Continues after a call. A closed loop takes no lock, because thousands of callers would contend for it. */
        void next() {
            if (schedule == null) {
                long now = clock.getAsLong();
                long claimed = nextNumber.getAndIncrement();
                if (now - untilNanos < 0 && claimed < maxCalls) {
                    call(claimed, now);
                    return;
                }
            } else {
                synchronized (idle) {
                    idle.add(this);
                }
                startDueCalls(); // Before the release, so that the run does not end while calls are due.
            }
            release();
        }

        @Override
        public long number() {
            return number;
        }

        @Override
        public long dueNanos() {
            return dueNanos;
        }

        @Override
        public void onSuccess(int items) {
            long now = clock.getAsLong();
            statistics.recordSuccess(schedule == null ? now : dueNanos, now - dueNanos, items);
            next();
        }

        @Override
        public void onFailure(String reason) {
            statistics.recordFailure(reason);
            if (stopsOnFailure) {
                stop();
            }
            BACKOFF.execute(this::next);
        }
    }
}
