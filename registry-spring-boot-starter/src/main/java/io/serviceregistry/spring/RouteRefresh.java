package io.serviceregistry.spring;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;
import reactor.core.Disposable;
import reactor.core.scheduler.Schedulers;

/**
 * Makes a gateway look for services again. Spring Cloud Gateway's discovery locator makes a route for each service that has instances,
 * and keeps these routes until a {@link HeartbeatEvent} with a new value: without one, a service that starts later never gets a route.
 *
 * <p>By time and not by change, so that a look that failed, or met a node that was behind, is made up for.
 */
final class RouteRefresh implements SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(RouteRefresh.class);

    private final ApplicationEventPublisher events;
    private final Duration period;
    private final AtomicLong ticks = new AtomicLong();
    private volatile @Nullable Disposable ticking;

    RouteRefresh(ApplicationEventPublisher events, Duration period) {
        this.events = events;
        this.period = period;
    }

    @Override
    public void start() {
        ticking = Schedulers.boundedElastic()
                .schedulePeriodically(this::tick, period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            events.publishEvent(new HeartbeatEvent(this, ticks.incrementAndGet()));
        } catch (RuntimeException e) {
            LOG.warn("A listener failed while routes were refreshed; trying again in {}", period, e);
        }
    }

    @Override
    public void stop() {
        Disposable ending = ticking;
        ticking = null;
        if (ending != null) {
            ending.dispose();
        }
    }

    @Override
    public boolean isRunning() {
        return ticking != null;
    }
}
