package io.serviceregistry.examples.order;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Runs one task at a fixed rate and another once per second, on a single thread, until it is stopped. Neither task may block. */
final class OrderRateScheduler {

    private static final int MAX_RATE = 1000; // per second; each in-flight order uses memory until its deadline

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    OrderRateScheduler(int rate, Runnable atRate, Runnable eachSecond) {
        if (rate < 1 || rate > MAX_RATE) {
            throw new IllegalArgumentException("rate: " + rate + " (expected: 1.." + MAX_RATE + ')');
        }
        long second = TimeUnit.SECONDS.toNanos(1);
        var unusedOrders = timer.scheduleAtFixedRate(atRate, second / rate, second / rate, TimeUnit.NANOSECONDS);
        var unusedLines = timer.scheduleAtFixedRate(eachSecond, second, second, TimeUnit.NANOSECONDS);
    }

    /** Stops scheduling tasks, and waits for the running task to finish. */
    void stop() {
        timer.shutdown();
        try {
            timer.awaitTermination(1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
