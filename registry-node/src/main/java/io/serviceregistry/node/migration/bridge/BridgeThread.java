package io.serviceregistry.node.migration.bridge;

import io.serviceregistry.node.net.listener.ProtocolServer;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Runs the rounds of one bridge on a dedicated thread, so that a slow external system delays nothing else. */
public record BridgeThread(ScheduledExecutorService thread, Duration interval, Runnable round)
        implements ProtocolServer {
    public BridgeThread(ThreadFactory threads, Duration interval, Runnable round) {
        this(Executors.newSingleThreadScheduledExecutor(threads), interval, round);
    }

    @Override
    public void start() {
        var unused = thread.scheduleWithFixedDelay(round, 0, interval.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void prepareToStop() {
        thread.shutdownNow();
    }

    @Override
    public void close(Duration timeout) {
        thread.shutdownNow();
    }
}
