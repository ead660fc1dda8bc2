package io.serviceregistry.client.internal.concurrent;

import java.util.concurrent.TimeUnit;

/**
 * A scheduler for background loops that must run until the client is closed. If a task throws, a recovery callback runs to restart the loop
 * from a known state. If the callback throws too, it is retried after a delay.
 *
 * <p>Otherwise a bug, or a brief failure to allocate a thread, would permanently stop a registration or a view in a healthy process.
 */
public final class RecoveringScheduler implements SerialScheduler {

    public static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final ClientLog log = ClientLog.of(RecoveringScheduler.class);

    private final SerialScheduler scheduler;
    private final Runnable recover;

    /** Runs tasks and the recovery callback on the thread of {@code scheduler}. */
    public RecoveringScheduler(SerialScheduler scheduler, Runnable recover) {
        this.scheduler = scheduler;
        this.recover = recover;
    }

    @Override
    public long nowNanos() {
        return scheduler.nowNanos();
    }

    @Override
    public void execute(Runnable task) {
        scheduler.execute(() -> runStep(task));
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        scheduler.schedule(delayNanos, () -> runStep(task));
    }

    /** Runs a task immediately, and recovers if it throws. Must be called on the scheduler's thread. */
    public void runStep(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            log.error("Unexpected error in the registry client; recovering", e);
            recover();
        }
    }

    private void recover() {
        try {
            recover.run();
        } catch (RuntimeException | Error e) {
            log.error("The registry client failed to recover; retrying", e);
            scheduler.schedule(RETRY_DELAY_NANOS, this::recover);
        }
    }
}
