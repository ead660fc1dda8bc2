package io.serviceregistry.checks;

import io.serviceregistry.checks.HealthCheckEngine.ProbeCounters;
import java.time.Duration;
import java.util.ArrayList;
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
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Schedules probes: spreads them over their interval, starts them when the {@link ProbeQueue} has a slot, and enforces their timeouts.
 *
 * <p>Confined to one thread, which also completes all results. Only {@link #execute}, {@link #probe}, {@link #nowNanos} and
 * {@link #close} are thread-safe.
 */
final class ProbeScheduler implements Executor {
    /** Delay after which a probe counts as late. Longer than an ordinary pause of the process. */
    private static final Duration LATE_AFTER = Duration.ofSeconds(5);
    /** Delay after which the probe of a long-dead target counts as late. A shorter one is the intended back-off. */
    private static final Duration LONG_DEAD_LATE_AFTER = Duration.ofMinutes(1);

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
    private final ProbeQueue<ProbeTask> queue;
    private final ProbeCounters counters;
    private final Consumer<String> warnings;
    /** The queued and running probes. */
    private final Set<ProbeTask> tasks = new LinkedHashSet<>();

    private long nextStartNanos;
    private long nextWarningNanos;
    private boolean closed;

    ProbeScheduler(
            ScheduledExecutorService thread,
            LongSupplier nanos,
            RandomGenerator random,
            int maxConcurrent,
            ProbeCounters counters,
            Consumer<String> warnings) {
        this.thread = thread;
        this.nanos = nanos;
        this.clock = new PauseAwareClock(thread, nanos, () -> !tasks.isEmpty());
        this.random = random;
        this.queue = new ProbeQueue<>(maxConcurrent);
        this.counters = counters;
        this.warnings = warnings;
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

    /** Returns the time between two probes, at most one interval. After a check's first probe it is random, to spread checks evenly. */
    long gapNanos(Duration interval, boolean randomPhase) {
        return (long) (interval.toNanos() * (1 - random.nextDouble(randomPhase ? 1 : JITTER)));
    }

    long nowNanos() {
        return nanos.getAsLong();
    }

    Future<?> at(long dueNanos, Runnable task) {
        return thread.schedule(task, dueNanos - nanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    /**
     * Queues a probe.
     *
     * @param backoff the level in the {@link ProbeQueue}, from 0 for a responsive target
     * @param dueNanos the time at which the probe should start
     */
    CompletableFuture<ProbeResult> probe(
            HealthProber prober, ProbeGroup group, Duration timeout, int backoff, long dueNanos) {
        Duration allowed = backoff == ProbeQueue.MAX_BACKOFF ? LONG_DEAD_LATE_AFTER : LATE_AFTER;
        ProbeTask probeTask = new ProbeTask(prober, group, timeout, dueNanos, allowed);
        try {
            thread.execute(() -> probeTask.enqueue(backoff));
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
            List.copyOf(tasks).forEach(ProbeTask::finish);
        });
    }

    private void startQueued() {
        if (closed) {
            return;
        }
        for (ProbeTask next = queue.poll(); next != null; next = queue.poll()) {
            next.start();
        }
    }

    /** Counts a late or skipped probe, and warns at most once a minute. */
    private void reportLate(Supplier<String> warning) {
        counters.late().increment();
        if (nanos.getAsLong() - nextWarningNanos >= 0) {
            nextWarningNanos = nanos.getAsLong() + WARN_INTERVAL_NANOS;
            warnings.accept(warning.get());
        }
    }

    private static ProbeResult resultAtTimeout(Future<?> probe, Duration timeout) {
        String timedOut = "no response within " + timeout.toMillis() + " ms";
        if (!(probe instanceof ProbeFuture pending)) {
            return ProbeResult.critical(timedOut);
        }
        String soFar = pending.progressText().isEmpty() ? "" : "; so far: " + pending.progressText();
        return pending.findResultOnTimeout().orElse(ProbeResult.critical(timedOut + soFar));
    }

    /** One probe, from being queued until it completes. */
    private final class ProbeTask {
        private final CompletableFuture<ProbeResult> result = new CompletableFuture<>();
        private final List<Future<?>> futures = new ArrayList<>();
        private final HealthProber prober;
        private final ProbeGroup group;
        private final Duration timeout;
        private final long startDueNanos;
        private final Duration allowedDelay;
        private Runnable leaveQueue = () -> {};
        private boolean started;

        ProbeTask(HealthProber prober, ProbeGroup group, Duration timeout, long startDueNanos, Duration allowedDelay) {
            this.prober = prober;
            this.group = group;
            this.timeout = timeout;
            this.startDueNanos = startDueNanos;
            this.allowedDelay = allowedDelay;
        }

        void enqueue(int backoff) {
            if (closed) {
                result.cancel(false);
                return;
            }
            tasks.add(this);
            leaveQueue = queue.add(this, group, backoff);
            counters.queued().increment();
            var unused = result.whenCompleteAsync((found, failure) -> finish(), ProbeScheduler.this);
            startQueued();
        }

        void start() {
            started = true;
            counters.queued().decrement();
            counters.started().increment();
            long delayNanos = nanos.getAsLong() - startDueNanos;
            if (delayNanos > allowedDelay.toNanos()) {
                reportLate(() -> "Health checks run late: a probe of " + group.namespace() + '/' + group.service()
                        + " started " + TimeUnit.NANOSECONDS.toSeconds(delayNanos) + " s late; " + queue
                        + ". If probes are queued, deregister dead instances or shorten their checks' timeouts");
            }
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
                reportLate(() -> "Skipping probes; their health checks keep their status: " + cause.getMessage());
                result.completeExceptionally(cause);
            } else {
                result.complete(ProbeResult.critical(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
            }
        }

        void finish() {
            if (!tasks.remove(this)) {
                return;
            }
            result.cancel(false);
            futures.forEach(future -> future.cancel(false));
            leaveQueue.run();
            if (!started) {
                counters.queued().decrement();
            }
            startQueued();
        }
    }
}
