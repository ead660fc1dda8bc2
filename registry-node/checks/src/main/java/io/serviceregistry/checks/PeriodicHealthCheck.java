package io.serviceregistry.checks;

import java.time.Duration;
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

    /** Duration from which a failed probe is a miss even without a timeout. An unreachable host in the same subnet takes three seconds. */
    private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();

    private static final ProbeResult SKIPPED =
            ProbeResult.critical("the checker has lacked the resources for a probe for "
                    + HealthCheckEngine.MAX_RESULT_AGE.toMinutes() + " minutes");

    private final ProbeScheduler scheduler;
    private final HealthProber prober;
    private final ProbeGroup group;
    private final ProbeSchedule schedule;
    private final Consumer<ProbeResult> listener;

    private boolean critical;
    /** Number of consecutive probe results that contradict {@link #critical}. */
    private int consecutive;

    /** The level in the {@link ProbeQueue}: the number of consecutive misses. A quick failure is no miss: it delays no other probe. */
    private int backoff;

    private long startedNanos;
    private boolean first = true;

    /** The time of the first of the consecutive probes that were skipped, or null if the last probe had a result. */
    private @Nullable Long skippedSinceNanos;
    /** The timer of the next probe, or the probe in progress. */
    private @Nullable Future<?> pending;

    private volatile boolean closed;

    private PeriodicHealthCheck(
            ProbeScheduler scheduler,
            HealthProber prober,
            ProbeGroup group,
            ProbeSchedule schedule,
            ProbeStatus initial,
            Consumer<ProbeResult> listener) {
        this.scheduler = scheduler;
        this.prober = prober;
        this.group = group;
        this.schedule = schedule;
        this.listener = listener;
        this.critical = initial == ProbeStatus.CRITICAL;
    }

    static PeriodicHealthCheck start(
            ProbeScheduler scheduler,
            HealthProber prober,
            ProbeGroup group,
            ProbeSchedule schedule,
            ProbeStatus initial,
            Consumer<ProbeResult> listener) {
        PeriodicHealthCheck check = new PeriodicHealthCheck(scheduler, prober, group, schedule, initial, listener);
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
        long dueNanos = nanos - scheduler.nowNanos() > 0 ? nanos : scheduler.nowNanos();
        pending = scheduler.at(dueNanos, () -> probe(dueNanos));
    }

    private void probe(long dueNanos) {
        long gapNanos = scheduler.gapNanos(schedule.interval(), first);
        long retryGapNanos = scheduler.gapNanos(schedule.retryInterval(), false);
        first = false;
        CompletableFuture<ProbeResult> probe =
                scheduler.probe(this::startProbe, group, schedule.timeout(), backoff, dueNanos);
        pending = probe;
        var unused = probe.whenComplete((result, failure) -> {
            if (closed || probe.isCancelled()) {
                return;
            }
            if (result == null) {
                onSkipped();
            } else {
                skippedSinceNanos = null;
                boolean report = meetsThreshold(result);
                updateBackoff(result);
                if (report) {
                    notifyListener(result);
                }
            }
            probeAt(startedNanos + (!critical && consecutive > 0 ? retryGapNanos : gapNanos));
        });
    }

    /** Makes the check critical if it has had no result for too long. */
    private void onSkipped() {
        if (skippedSinceNanos == null) {
            skippedSinceNanos = scheduler.nowNanos();
        } else if (scheduler.nowNanos() - skippedSinceNanos >= HealthCheckEngine.MAX_RESULT_AGE.toNanos()
                && !prober.keepsStatusIfSkipped()) {
            critical = true;
            consecutive = 0;
            notifyListener(SKIPPED);
        }
    }

    private CompletableFuture<ProbeResult> startProbe() {
        startedNanos = scheduler.nowNanos();
        return prober.probe();
    }

    /** Counts a miss, or resets the count. A check that is not yet critical is never long-dead, because its instance still gets traffic. */
    private void updateBackoff(ProbeResult result) {
        boolean slow = scheduler.nowNanos() - startedNanos
                >= Math.min(SLOW_NANOS, schedule.timeout().toNanos());
        int max = critical ? ProbeQueue.MAX_BACKOFF : ProbeQueue.MAX_BACKOFF - 1;
        backoff = slow && result.health() == ProbeStatus.CRITICAL ? Math.min(backoff + 1, max) : 0;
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
