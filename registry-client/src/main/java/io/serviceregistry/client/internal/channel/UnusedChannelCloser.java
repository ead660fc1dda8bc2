package io.serviceregistry.client.internal.channel;

import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Returns a client to one connection. It closes nothing until a node has served a request, because any handshake may be the first to
 * complete. Runs only while the client has several channels. Thread-safe.
 */
public final class UnusedChannelCloser {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final NodeChannelPool channels;
    private final NodeSelector selector;
    private final SerialScheduler scheduler;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    public UnusedChannelCloser(NodeChannelPool channels, NodeSelector selector, SerialScheduler scheduler) {
        this.channels = channels;
        this.selector = selector;
        this.scheduler = scheduler;
    }

    /** Schedules a check if there are several channels. Must be called whenever one is opened. */
    public void scheduleIfNeeded() {
        if (channels.size() > 1 && scheduled.compareAndSet(false, true)) {
            scheduler.schedule(INTERVAL_NANOS, () -> {
                scheduled.set(false);
                scheduleIfNeeded();
                selector.preference()
                        .ifPresent(preferred -> channels.closeUnusedExcept(preferred.node(), scheduler.nowNanos()));
            });
        }
    }
}
