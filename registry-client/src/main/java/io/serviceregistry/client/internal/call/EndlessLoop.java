package io.serviceregistry.client.internal.call;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A scheduler for background loops that must run until the client is closed. If a task throws, a recovery callback runs to restart the loop
 * from a known state. If the callback throws too, it is retried after a delay.
 *
 * <p>Otherwise a bug, or a brief failure to allocate a thread, would permanently stop a registration or a view in a healthy process.
 */
public final class EndlessLoop implements Scheduler {

    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final Logger log = LoggerFactory.getLogger(EndlessLoop.class);

    private final Scheduler scheduler;
    private final Runnable mend;

    /** Runs tasks and the recovery callback on the thread of {@code scheduler}. */
    public EndlessLoop(Scheduler scheduler, Runnable mend) {
        this.scheduler = scheduler;
        this.mend = mend;
    }

    @Override
    public long nowNanos() {
        return scheduler.nowNanos();
    }

    @Override
    public void execute(Runnable step) {
        scheduler.execute(() -> step(step));
    }

    @Override
    public void schedule(long delayNanos, Runnable step) {
        scheduler.schedule(delayNanos, () -> step(step));
    }

    /** Runs a task immediately, and recovers if it throws. Must be called on the scheduler's thread. */
    public void step(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            log.error("Unexpected error in the registry client; recovering", e);
            mend();
        }
    }

    private void mend() {
        try {
            mend.run();
        } catch (RuntimeException | Error e) {
            log.error("The registry client failed to recover; retrying", e);
            scheduler.schedule(PAUSE_NANOS, this::mend);
        }
    }
}
