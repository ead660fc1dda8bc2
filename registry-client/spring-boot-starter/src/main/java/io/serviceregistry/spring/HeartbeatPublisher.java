package io.serviceregistry.spring;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Publishes Spring Cloud's {@link HeartbeatEvent}. Gateway's discovery locator, Spring Boot Admin and the Config client look services
 * up again only when its value changes.
 *
 * <p>The value is a counter, as with Eureka, and not a revision of the registry. A lookup that failed is therefore repeated.
 */
final class HeartbeatPublisher implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatPublisher.class);

    private final ApplicationEventPublisher events;
    private final Duration interval;
    private final AtomicLong count = new AtomicLong();
    private volatile @Nullable ScheduledExecutorService thread;

    /**
     * @param interval the time between heartbeat events, or zero to disable them
     */
    HeartbeatPublisher(ApplicationEventPublisher events, Duration interval) {
        this.events = events;
        this.interval = interval;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // cancelled by the shutdown
    public void start() {
        if (!interval.isZero()) {
            ScheduledExecutorService started = DaemonThreads.scheduler("serviceregistry-heartbeat-", 1);
            started.scheduleWithFixedDelay(this::publish, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
            thread = started;
        }
    }

    private void publish() {
        try {
            events.publishEvent(new HeartbeatEvent(this, count.incrementAndGet()));
        } catch (RuntimeException e) {
            LOG.warn("A listener of HeartbeatEvent failed; the next event follows in {}", interval, e);
        }
    }

    @Override
    public void stop() {
        ScheduledExecutorService running = thread;
        thread = null;
        if (running != null) {
            running.shutdownNow();
        }
    }

    @Override
    public boolean isRunning() {
        return thread != null;
    }
}
