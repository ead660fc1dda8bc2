package io.serviceregistry.cli.chaos.probe;

import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.time.RunClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts calls at a fixed rate, whether or not earlier ones have finished, so that a hang cannot hide calls. Thread-safe. */
public final class ProbeLoop implements AutoCloseable {
    /** Each call in flight needs a thread, and perhaps a process. */
    private static final int MAX_IN_FLIGHT = 500;

    private static final int MAX_RATE = 100;

    /** What to call, and how many times per second. */
    public record Settings(ApplicationProbe probe, int rate, Duration timeout, Duration slow) {
        public Settings {
            if (rate < 1 || rate > MAX_RATE) {
                throw new IllegalArgumentException("--probe-rate: " + rate + " (expected: 1.." + MAX_RATE + ')');
            }
            Duration longest = Duration.ofSeconds(MAX_IN_FLIGHT / rate);
            if (timeout.toMillis() < 1 || timeout.compareTo(longest) > 0) {
                throw new IllegalArgumentException("--probe-timeout: " + HumanDuration.format(timeout)
                        + " (expected: 1ms.." + HumanDuration.format(longest) + " at this rate)");
            }
        }
    }

    /** The calls that started in one second. */
    public record Second(long startMillis, int calls, int failed, int slow) {
        Second plus(Second other) {
            return new Second(startMillis, calls + other.calls, failed + other.failed, slow + other.slow);
        }
    }

    private final Settings settings;
    private final RunClock clock;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "probe-timer"));
    private final ExecutorService callers = Executors.newCachedThreadPool(task -> new Thread(task, "probe-call"));
    private final List<Long> inFlightSince = new ArrayList<>();
    private final List<ProbeCall> finished = new ArrayList<>();
    private final Map<Long, Second> seconds = new TreeMap<>();
    private long periodStartMillis;
    private int consecutiveSuccesses;

    public ProbeLoop(Settings settings, RunClock clock) {
        this.settings = settings;
        this.clock = clock;
    }

    public synchronized void start() {
        periodStartMillis = clock.unixMillis();
        var unused = timer.scheduleAtFixedRate(
                this::startCall, 0, TimeUnit.SECONDS.toNanos(1) / settings.rate(), TimeUnit.NANOSECONDS);
    }

    /** Returns true if as many calls as start in this time have succeeded in a row. */
    public synchronized boolean hasSucceededFor(Duration time) {
        return consecutiveSuccesses >= time.toSeconds() * settings.rate();
    }

    /** Waits for the calls in flight, and returns true if a call of the current period that started at or after this time has failed. */
    public synchronized boolean hasFailedSince(long startMillis) throws InterruptedException {
        awaitCallsInFlight();
        return finished.stream().anyMatch(call -> call.failed() && call.startMillis() >= startMillis);
    }

    /** Summarizes the calls of the current period that have finished. */
    public synchronized ProbeSummary soFar() {
        return ProbeSummary.of(finished, periodStartMillis, clock.unixMillis());
    }

    /** Ends the current period now, waits for its calls, and returns them. Every call belongs to exactly one period. */
    public synchronized ProbePeriod endPeriod() throws InterruptedException {
        long endMillis = awaitCallsInFlight();
        List<ProbeCall> calls =
                finished.stream().filter(call -> call.startMillis() < endMillis).toList();
        finished.removeIf(call -> call.startMillis() < endMillis);
        for (ProbeCall call : calls) {
            long second = call.startMillis() / 1000 * 1000;
            seconds.merge(second, new Second(second, 1, call.failed() ? 1 : 0, call.slow() ? 1 : 0), Second::plus);
        }
        ProbePeriod period = new ProbePeriod(periodStartMillis, endMillis, calls);
        periodStartMillis = endMillis;
        return period;
    }

    /** Returns the calls of all ended periods. */
    public synchronized List<Second> seconds() {
        return List.copyOf(seconds.values());
    }

    @Override
    public synchronized void close() {
        timer.shutdownNow();
        callers.shutdownNow();
        notifyAll();
    }

    /** Waits for the calls that have started before now, and returns that time. */
    private synchronized long awaitCallsInFlight() throws InterruptedException {
        long nowMillis = clock.unixMillis();
        while (!inFlightSince.isEmpty() && inFlightSince.get(0) < nowMillis && !callers.isShutdown()) {
            wait();
        }
        return nowMillis;
    }

    private synchronized void startCall() {
        if (inFlightSince.size() >= MAX_IN_FLIGHT) {
            return; // the timer is catching up after this process was suspended
        }
        long startMillis = clock.unixMillis();
        inFlightSince.add(startMillis);
        callers.execute(() -> {
            try {
                finish(
                        startMillis,
                        settings.probe()
                                .call(settings.timeout())
                                .map(error -> error.strip().replaceAll("\\s+", " "))
                                .orElse(null));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                finish(startMillis, e.toString());
            }
        });
    }

    private synchronized void finish(long startMillis, @Nullable String error) {
        long endMillis = clock.unixMillis();
        finished.add(new ProbeCall(
                startMillis,
                endMillis,
                error,
                error == null && endMillis - startMillis > settings.slow().toMillis()));
        consecutiveSuccesses = error == null ? consecutiveSuccesses + 1 : 0;
        inFlightSince.remove(Long.valueOf(startMillis));
        notifyAll();
    }
}
