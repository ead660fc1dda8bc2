package io.serviceregistry.bench.load;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delays a caller's next request after a failure. Without the delay, fast rejections would dominate the measurement, and failures that are
 * reported synchronously would cause unbounded recursion.
 */
final class Pauses implements AutoCloseable {
    private static final long PAUSE_MILLIS = 20;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThreads.named("load-pauses"));

    void after(Runnable goOn) {
        var unused = timer.schedule(goOn, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
