package io.serviceregistry.bench.load;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delays a caller's next request after a failure. Without the delay, fast rejections would dominate the measurement, and failures that are
 * reported synchronously would cause unbounded recursion.
 */
final class FailureBackoff implements AutoCloseable {
    private static final long DELAY_MILLIS = 20;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("load-pauses"));

    void runAfterDelay(Runnable task) {
        var unused = timer.schedule(task, DELAY_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
