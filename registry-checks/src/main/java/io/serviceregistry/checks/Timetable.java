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
final class Timetable implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(Timetable.class);

    private static final long WARN_EVERY_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long START_GAP_NANOS = Duration.ofMillis(5).toNanos();
    /**
     * Maximum number of times that a timeout is extended for pauses, enough for a thread that is paused half the time. Beyond this, the
     * probe has no result.
     */
    private static final int MAX_EXTENSIONS = 10;

    private static final double JITTER = 0.04;

    private final ScheduledExecutorService thread;
    private final LongSupplier nanos;
    private final AttentiveClock attentive;
    private final RandomGenerator random;
    private final int maxUnderWay;
    private final Set<Turn> waiting = new LinkedHashSet<>();
    /** Queued probes that timed out last time. They may use only half of the slots, so that thousands of them cannot delay other checks. */
    private final Set<Turn> waitingToHang = new LinkedHashSet<>();

    private final Set<Turn> underWay = new HashSet<>();
    private long nextStartNanos;
    private long nextWarningNanos;
    private boolean closed;

    Timetable(ScheduledExecutorService thread, LongSupplier nanos, RandomGenerator random, int maxUnderWay) {
        this.thread = thread;
        this.nanos = nanos;
        this.attentive = new AttentiveClock(thread, nanos, () -> !underWay.isEmpty());
        this.random = random;
        this.maxUnderWay = maxUnderWay;
        this.nextStartNanos = nanos.getAsLong();
        this.nextWarningNanos = nextStartNanos;
    }

    /** Returns the time of a check's first probe: now for a single check, or staggered within the interval if many start together. */
    long firstTurnNanos(Duration interval) {
        long now = nanos.getAsLong();
        long wait = Math.max(0, nextStartNanos - now);
        if (wait >= interval.toNanos()) {
            return now + random.nextLong(interval.toNanos());
        }
        nextStartNanos = now + wait + START_GAP_NANOS;
        return now + wait;
    }

    /** Returns the time of the next probe, at most one interval away. After a check's first probe it is random, to spread checks evenly. */
    long nextTurnNanos(Duration interval, boolean anyPlace) {
        return nanos.getAsLong() + (long) (interval.toNanos() * (1 - random.nextDouble(anyPlace ? 1 : JITTER)));
    }

    Future<?> at(long dueNanos, Runnable task) {
        return thread.schedule(task, dueNanos - nanos.getAsLong(), TimeUnit.NANOSECONDS);
    }

    CompletableFuture<Finding> probe(Prober prober, Duration timeout, @Nullable Finding last) {
        boolean hung = last != null && last.output().startsWith(timedOut(timeout));
        Turn turn = new Turn(prober, timeout, hung ? waitingToHang : waiting);
        try {
            thread.execute(turn::queue);
        } catch (RejectedExecutionException e) {
            turn.finding.cancel(false);
        }
        return turn.finding;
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
            List.copyOf(waiting).forEach(Turn::end);
            List.copyOf(waitingToHang).forEach(Turn::end);
            List.copyOf(underWay).forEach(Turn::end);
        });
    }

    private void beginNext() {
        if (closed) {
            return;
        }
        if (underWay.size() < maxUnderWay && !waiting.isEmpty()) {
            waiting.iterator().next().begin();
        } else if (underWay.size() < maxUnderWay / 2 && !waitingToHang.isEmpty()) {
            waitingToHang.iterator().next().begin();
        }
    }

    private void warnOf(Throwable noRoom) {
        if (nanos.getAsLong() - nextWarningNanos >= 0) {
            nextWarningNanos = nanos.getAsLong() + WARN_EVERY_NANOS;
            LOG.warn("Skipping probes; their health checks keep their status: {}", noRoom.getMessage());
        }
    }

    private static String timedOut(Duration timeout) {
        return "no answer within " + timeout.toMillis() + " ms";
    }

    private static Finding resultAtTimeout(Future<?> probe, Duration timeout) {
        if (!(probe instanceof PendingFinding pending)) {
            return Finding.critical(timedOut(timeout));
        }
        String soFar = pending.soFar().isEmpty() ? "" : "; so far: " + pending.soFar();
        return pending.findSettled().orElse(Finding.critical(timedOut(timeout) + soFar));
    }

    /** One probe, from being queued until it completes. */
    private final class Turn {
        private final CompletableFuture<Finding> finding = new CompletableFuture<>();
        private final List<Future<?>> held = new ArrayList<>();
        private final Prober prober;
        private final Duration timeout;
        private final Set<Turn> line;

        Turn(Prober prober, Duration timeout, Set<Turn> line) {
            this.prober = prober;
            this.timeout = timeout;
            this.line = line;
        }

        void queue() {
            if (closed) {
                end();
                return;
            }
            line.add(this);
            var unused = finding.whenCompleteAsync((found, failure) -> end(), Timetable.this);
            beginNext();
        }

        void begin() {
            line.remove(this);
            underWay.add(this);
            try {
                CompletableFuture<Finding> probe = prober.probe();
                held.add(probe);
                awaitTimeout(probe, attentive.nowNanos() + timeout.toNanos(), 0);
                var unused = probe.whenCompleteAsync(
                        (found, failure) -> {
                            if (failure == null) {
                                finding.complete(found);
                            } else {
                                fail(failure);
                            }
                        },
                        Timetable.this);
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
            long leftNanos = dueNanos - attentive.nowNanos();
            if (leftNanos <= 0) {
                finding.complete(resultAtTimeout(probe, timeout));
            } else if (extensions > MAX_EXTENSIONS) {
                fail(new RejectedExecutionException("this process is overloaded"));
            } else {
                held.add(at(nanos.getAsLong() + leftNanos, () -> awaitTimeout(probe, dueNanos, extensions + 1)));
            }
        }

        private void fail(Throwable failure) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            if (cause instanceof RejectedExecutionException) {
                warnOf(cause);
                finding.completeExceptionally(cause);
            } else {
                finding.complete(Finding.critical(Objects.requireNonNullElse(cause.getMessage(), cause.toString())));
            }
        }

        void end() {
            finding.cancel(false);
            held.forEach(future -> future.cancel(false));
            line.remove(this);
            underWay.remove(this);
            beginNext();
        }
    }
}
