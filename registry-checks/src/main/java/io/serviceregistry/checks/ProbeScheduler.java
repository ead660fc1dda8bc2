package io.serviceregistry.checks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules probes: spreads them over their interval, limits their concurrency and enforces their timeouts.
 *
 * <p>Confined to one thread, which also completes all results. Only {@link #execute}, {@link #probe} and {@link #close} are thread-safe.
 */
final class ProbeScheduler implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeScheduler.class);

    private static final long WARN_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long START_GAP_NANOS = Duration.ofMillis(5).toNanos();
    /**
     * Maximum number of times that a timeout is extended for pauses, enough for a thread that is paused half the time. Beyond this, the
     * probe has no result.
     */
    private static final int MAX_EXTENSIONS = 10;

    private static final double JITTER = 0.04;

    private final ScheduledExecutorService thread;
    private final LongSupplier nanos;
    private final PauseAwareClock clock;
    private final RandomGenerator random;
    private final int maxConcurrent;
    private final Set<ProbeTask> waiting = new LinkedHashSet<>();
    /** Queued probes that timed out last time. They may use only half of the slots, so that thousands of them cannot delay other checks. */
    private final Set<ProbeTask> lowPriority = new LinkedHashSet<>();

    private final Set<ProbeTask> running = new HashSet<>();
    private long nextStartNanos;
    private long nextWarningNanos;
    private boolean closed;

    ProbeScheduler(ScheduledExecutorService thread, LongSupplier nanos, RandomGenerator random, int maxConcurrent) {
        this.thread = thread;
        this.nanos = nanos;
        this.clock = new PauseAwareClock(thread, nanos, () -> !running.isEmpty());
        this.random = random;
        this.maxConcurrent = maxConcurrent;
        this.nextStartNanos = nanos.getAsLong();
        this.nextWarningNanos = nextStartNanos;
    }

    /** Returns the time of a check's first probe: now for a single check, or staggered within the interval if many start together. */
    long firstProbeNanos(Duration interval) {
        long now = nanos.getAsLong();
        long wait = Math.max(0, nextStartNanos - now);
        if (wait >= interval.toNanos()) {
            return now + random.nextLong(interval.toNanos());
        }
        nextStartNanos = now + wait + START_GAP_NANOS;
        return now + wait;
    }

    /** Returns the time of the next probe, at most one interval away. After a check's first probe it is random, to spread checks evenly. */
    long nextProbeNanos(Duration interval, boolean randomPhase) {
        return nanos.getAsLong() + (long) (interval.toNanos() * (1 - random.nextDouble(randomPhase ? 1 : JITTER)));
    }

    Future<?> at(long dueNanos, Runnable task) {
        return thread.schedule(task, dueNanos - nanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    CompletableFuture<ProbeResult> probe(HealthProber prober, Duration timeout, @Nullable ProbeResult last) {
        boolean hung = last != null && last.output().startsWith(timedOut(timeout));
        ProbeTask probeTask = new ProbeTask(prober, timeout, hung ? lowPriority : waiting);
        try {
            thread.execute(probeTask::enqueue);
        } catch (RejectedExecutionException e) {
            probeTask.result.cancel(false);
        }
        return probeTask.result;
    }

    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException ignored) {
            // The engine is closed, and all its probes are cancelled.
        }
    }

    void close() {
        execute(() -> {
            closed = true;
            List.copyOf(waiting).forEach(ProbeTask::finish);
            List.copyOf(lowPriority).forEach(ProbeTask::finish);
            List.copyOf(running).forEach(ProbeTask::finish);
        });
    }

    private void startNext() {
        if (closed) {
            return;
        }
        if (running.size() < maxConcurrent && !waiting.isEmpty()) {
            waiting.iterator().next().start();
        } else if (running.size() < maxConcurrent / 2 && !lowPriority.isEmpty()) {
            lowPriority.iterator().next().start();
        }
    }

    private void warnSkipped(Throwable rejection) {
        if (nanos.getAsLong() - nextWarningNanos >= 0) {
            nextWarningNanos = nanos.getAsLong() + WARN_INTERVAL_NANOS;
            LOG.warn("Skipping probes; their health checks keep their status: {}", rejection.getMessage());
        }
    }

    private static String timedOut(Duration timeout) {
        return "no answer within " + timeout.toMillis() + " ms";
    }

    private static ProbeResult resultAtTimeout(Future<?> probe, Duration timeout) {
        if (!(probe instanceof ProbeFuture pending)) {
            return ProbeResult.critical(timedOut(timeout));
        }
        String soFar = pending.progressText().isEmpty() ? "" : "; so far: " + pending.progressText();
        return pending.findResultOnTimeout().orElse(ProbeResult.critical(timedOut(timeout) + soFar));
    }

    /** One probe, from being queued until it completes. */
    private final class ProbeTask {
        private final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        private final List<Future<?>> futures = new ArrayList<>();
        private final HealthProber prober;
        private final Duration timeout;
        private final Set<ProbeTask> waitQueue;

        ProbeTask(HealthProber prober, Duration timeout, Set<ProbeTask> waitQueue) {
            this.prober = prober;
            this.timeout = timeout;
            this.waitQueue = waitQueue;
        }

        void enqueue() {
            if (closed) {
                finish();
                return;
            }
            waitQueue.add(this);
            var unused = result.whenCompleteAsync((found, failure) -> finish(), ProbeScheduler.this);
            startNext();
        }

        void start() {
            waitQueue.remove(this);
            running.add(this);
            try {
                CompletableFuture<ProbeResult> probe = prober.probe();
                futures.add(probe);
                awaitTimeout(probe, clock.nowNanos() + timeout.toNanos(), 0);
                var unused = probe.whenCompleteAsync(
                        (found, failure) -> {
                            if (failure == null) {
                                result.complete(found);
                            } else {
                                fail(failure);
                            }
                        },
                        ProbeScheduler.this);
            } catch (RuntimeException e) {
                fail(e);
            } catch (OutOfMemoryError e) {
                fail(new RejectedExecutionException(e)); // the JVM could not create a thread
            }
        }

        /** Times out a probe. The timeout is extended by any pauses of the checker, because the service did not cause them. */
        private void awaitTimeout(Future<?> probe, long dueNanos, int extensions) {
            if (probe.isDone()) {
                return; // its result is already queued
            }
            long leftNanos = dueNanos - clock.nowNanos();
            if (leftNanos <= 0) {
                result.complete(resultAtTimeout(probe, timeout));
            } else if (extensions > MAX_EXTENSIONS) {
                fail(new RejectedExecutionException("this process is overloaded"));
            } else {
                futures.add(at(nanos.getAsLong() + leftNanos, () -> awaitTimeout(probe, dueNanos, extensions + 1)));
            }
        }

        private void fail(Throwable failure) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (cause instanceof RejectedExecutionException) {
                warnSkipped(cause);
                result.completeExceptionally(cause);
            } else {
                result.complete(ProbeResult.critical(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
            }
        }

        void finish() {
            result.cancel(false);
            futures.forEach(future -> future.cancel(false));
            waitQueue.remove(this);
            running.remove(this);
            startNext();
        }
    }
}
