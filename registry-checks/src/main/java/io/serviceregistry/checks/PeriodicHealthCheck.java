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
public final class PeriodicHealthCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicHealthCheck.class);

    private final ProbeScheduler scheduler;
    private final HealthProber prober;
    private final ProbeSchedule schedule;
    private final Consumer<ProbeResult> listener;

    private boolean critical;
    /** Number of consecutive probe results that contradict {@link #critical}. */
    private int consecutive;

    private @Nullable ProbeResult last;
    private boolean first = true;
    /** The timer of the next probe, or the probe in progress. */
    private @Nullable Future<?> pending;

    private volatile boolean closed;

    private PeriodicHealthCheck(
            ProbeScheduler scheduler,
            HealthProber prober,
            ProbeSchedule schedule,
            ProbeStatus initial,
            Consumer<ProbeResult> listener) {
        this.scheduler = scheduler;
        this.prober = prober;
        this.schedule = schedule;
        this.listener = listener;
        this.critical = initial == ProbeStatus.CRITICAL;
    }

    static PeriodicHealthCheck start(
            ProbeScheduler scheduler,
            HealthProber prober,
            ProbeSchedule schedule,
            ProbeStatus initial,
            Consumer<ProbeResult> listener) {
        PeriodicHealthCheck check = new PeriodicHealthCheck(scheduler, prober, schedule, initial, listener);
        scheduler.execute(() -> check.probeAt(scheduler.firstProbeNanos(schedule.interval())));
        return check;
    }

    /** Stops the health check and cancels its probe. A listener call that is already in progress is the last. */
    @Override
    public void close() {
        closed = true;
        scheduler.execute(() -> {
            if (pending != null) {
                pending.cancel(false);
            }
        });
    }

    private void probeAt(long nanos) {
        pending = scheduler.at(nanos, this::probe);
    }

    private void probe() {
        long nextNanos = scheduler.nextProbeNanos(schedule.interval(), first);
        long soonerNanos = scheduler.nextProbeNanos(schedule.retryInterval(), false);
        first = false;
        CompletableFuture<ProbeResult> probe = scheduler.probe(prober, schedule.timeout(), last);
        pending = probe;
        var unused = probe.whenComplete((result, failure) -> {
            if (closed || probe.isCancelled()) {
                return;
            }
            last = result;
            if (result != null && meetsThreshold(result)) {
                notifyListener(result);
            }
            probeAt(!critical && consecutive > 0 ? soonerNanos : nextNanos);
        });
    }

    /** Counts a probe result, and returns true if it matches the check's status or has met the threshold to change it. */
    private boolean meetsThreshold(ProbeResult result) {
        boolean failed = result.health() == ProbeStatus.CRITICAL;
        if (failed != critical && ++consecutive < (failed ? schedule.failures() : schedule.successes())) {
            return false;
        }
        critical = failed;
        consecutive = 0;
        return true;
    }

    private void notifyListener(ProbeResult result) {
        try {
            listener.accept(result);
        } catch (RuntimeException e) {
            LOG.warn("Health check listener failed; the check continues", e);
        }
    }
}
