package io.serviceregistry.checks;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A health check that probes periodically and applies the success and failure thresholds. Confined to the probe thread, except for
 * {@link #close}.
 */
public final class RunningCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RunningCheck.class);

    private final Timetable timetable;
    private final Prober prober;
    private final Schedule schedule;
    private final Consumer<Finding> listener;

    private boolean critical;
    /** Number of consecutive probe results that contradict {@link #critical}. */
    private int dissent;

    private @Nullable Finding last;
    private boolean first = true;
    /** The timer of the next probe, or the probe in progress. */
    private @Nullable Future<?> pending;

    private volatile boolean closed;

    private RunningCheck(
            Timetable timetable, Prober prober, Schedule schedule, Health initial, Consumer<Finding> listener) {
        this.timetable = timetable;
        this.prober = prober;
        this.schedule = schedule;
        this.listener = listener;
        this.critical = initial == Health.CRITICAL;
    }

    static RunningCheck start(
            Timetable timetable, Prober prober, Schedule schedule, Health initial, Consumer<Finding> listener) {
        RunningCheck check = new RunningCheck(timetable, prober, schedule, initial, listener);
        timetable.execute(() -> check.probeAt(timetable.firstTurnNanos(schedule.interval())));
        return check;
    }

    /** Stops the health check and cancels its probe. A listener call that is already in progress is the last. */
    @Override
    public void close() {
        closed = true;
        timetable.execute(() -> {
            if (pending != null) {
                pending.cancel(false);
            }
        });
    }

    private void probeAt(long nanos) {
        pending = timetable.at(nanos, this::probe);
    }

    private void probe() {
        long nextNanos = timetable.nextTurnNanos(schedule.interval(), first);
        long soonerNanos = timetable.nextTurnNanos(schedule.intervalInDoubt(), false);
        first = false;
        CompletableFuture<Finding> probe = timetable.probe(prober, schedule.timeout(), last);
        pending = probe;
        var unused = probe.whenComplete((finding, failure) -> {
            if (closed || probe.isCancelled()) {
                return;
            }
            last = finding;
            if (finding != null && holds(finding)) {
                tell(finding);
            }
            probeAt(!critical && dissent > 0 ? soonerNanos : nextNanos);
        });
    }

    /** Counts a probe result, and returns true if it matches the check's status or has met the threshold to change it. */
    private boolean holds(Finding finding) {
        boolean failed = finding.health() == Health.CRITICAL;
        if (failed != critical && ++dissent < (failed ? schedule.failures() : schedule.successes())) {
            return false;
        }
        critical = failed;
        dissent = 0;
        return true;
    }

    private void tell(Finding finding) {
        try {
            listener.accept(finding);
        } catch (RuntimeException e) {
            LOG.warn("Health check listener failed; the check continues", e);
        }
    }
}
