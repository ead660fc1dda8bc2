package io.serviceregistry.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Passes the application's readiness and shutdown on to its registrations. The events are the same in all versions of Spring Boot.
 *
 * <pre>
 * not ready yet                             STARTING
 * ready for traffic                         UP, or what Actuator health reports
 * refusing traffic                          OUT_OF_SERVICE
 * context starts to close                   DRAINING; calls are served until callers have learned of it
 *   servers stop, in-flight calls finish    (Spring Boot's graceful shutdown)
 * beans are destroyed                       deregistered
 * </pre>
 */
final class ApplicationStatus {

    private final Registrations registrations;
    private final Runnable startHealthChecks;
    private final ConfigurableApplicationContext context;
    private final AtomicBoolean wasReady = new AtomicBoolean();

    /** @param startHealthChecks returns after the first check, so that an unhealthy application is never UP */
    ApplicationStatus(Registrations registrations, Runnable startHealthChecks, ConfigurableApplicationContext context) {
        this.registrations = registrations;
        this.startHealthChecks = startHealthChecks;
        this.context = context;
    }

    /**
     * Runs before all other listeners, so that the readiness probe succeeds only when callers can find the instance: a rolling
     * restart then stops the next one. Only the first change waits for the registry, because an event loop may publish later ones.
     */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void report(AvailabilityChangeEvent<ReadinessState> event) {
        // The context of a management port refuses traffic when it is closed, which is after the drain.
        if (context.isClosed()) {
            return;
        }
        boolean ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        if (ready && !wasReady.getAndSet(true)) {
            startHealthChecks.run();
            registrations.setReady(true);
            registrations.awaitRegistered();
        } else {
            registrations.setReady(ready);
        }
    }

    /** Runs before all other listeners, which may stop what calls need, such as executors. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void closing(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            registrations.drain();
        }
    }
}
