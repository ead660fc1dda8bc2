package io.serviceregistry.node.identity;

import io.serviceregistry.node.time.Clock;
import java.util.concurrent.TimeUnit;

/**
 * Detects that this process did not run for long enough that a copy of its directory may have replaced it. A pause is a gap between two
 * calls, so the first message after it already sees it. Thread-safe.
 */
final class PauseDetector {
    /** Less than a copy needs to start and to commit a write, and eight times the interval of the polls. */
    private static final long MAX_GAP_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Clock clock;
    private boolean started;
    private long lastCallNanos;
    private long pauses;
    private long checked;

    PauseDetector(Clock clock) {
        this.clock = clock;
    }

    /** Starts the detection if necessary, and returns the number of pauses. Must be called regularly from then on. */
    synchronized long tick() {
        measure();
        started = true;
        return pauses;
    }

    /** Returns the number of pauses so far. */
    synchronized long count() {
        measure();
        return pauses;
    }

    /** Records that the other members were queried after the given number of pauses. */
    synchronized void onChecked(long count) {
        checked = Math.max(checked, count);
    }

    synchronized boolean hasUncheckedPause() {
        measure();
        return checked < pauses;
    }

    private void measure() {
        long nowNanos = clock.monotonicNanos();
        if (started && nowNanos - lastCallNanos > MAX_GAP_NANOS) {
            pauses++;
        }
        lastCallNanos = nowNanos;
    }
}
