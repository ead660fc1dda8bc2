package io.serviceregistry.spring;

import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.boot.ExitCodeEvent;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Reports the application's readiness and shutdown to the registry, using events that are the same in all Spring Boot versions.
 *
 * <pre>
 * not ready yet                             STARTING
 * ready for traffic                         UP, or the Actuator health status
 * refusing traffic                          OUT_OF_SERVICE
 * context starts to close                   DRAINING; calls are still served until callers have seen the status
 *   servers stop, in-flight calls finish    (Spring Boot's graceful shutdown)
 * beans are destroyed                       deregistered
 * </pre>
 *
 * <p>The deregistration reports a crash after a failed start, a non-zero exit code, or while the liveness state is BROKEN.
 */
final class ApplicationStatusReporter implements ApplicationListener<ApplicationFailedEvent> {
    static final String FAILED_START = "the application failed to start";

    private final LocalRegistrations registrations;
    private final Runnable startHealthChecks;
    private final ConfigurableApplicationContext context;
    private final AtomicBoolean wasReady = new AtomicBoolean();
    private volatile boolean closing;

    /**
     * @param startHealthChecks starts the health checks and returns after the first, so that an unhealthy application is never UP
     */
    ApplicationStatusReporter(
            LocalRegistrations registrations, Runnable startHealthChecks, ConfigurableApplicationContext context) {
        this.registrations = registrations;
        this.startHealthChecks = startHealthChecks;
        this.context = context;
    }

    /**
     * Reports a readiness change. Runs before all other listeners, so that the readiness probe succeeds, and a rolling restart proceeds,
     * only once callers can discover the instance. Only the first change waits for the registry, because an event loop may publish later
     * ones.
     */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void report(AvailabilityChangeEvent<ReadinessState> event) {
        // Ignore the REFUSING_TRAFFIC event that a separate management context publishes when it closes, after the
        // drain.
        if (closing) {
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

    /** Not an {@code EventListener} method, whose bean Spring would look up in a context that may have been destroyed. */
    @Override
    public void onApplicationEvent(ApplicationFailedEvent event) {
        if (event.getApplicationContext() == context && !closing) { // SIGTERM during the start makes it fail
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(event.getException());
            registrations.setFailure(
                    FAILED_START + ": " + cause.getClass().getName()); // the message may contain secrets
        }
    }

    @EventListener
    void exiting(ExitCodeEvent event) {
        if (event.getSource() == context && event.getExitCode() != 0) {
            registrations.setFailure("exit code " + event.getExitCode());
        }
    }

    @EventListener
    void reportLiveness(AvailabilityChangeEvent<LivenessState> event) {
        if (!closing) {
            registrations.setFailure(event.getState() == LivenessState.BROKEN ? "the liveness state was BROKEN" : null);
        }
    }

    /** Drains the application on shutdown. Runs before all other listeners, which may stop resources that calls need, such as executors. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void closing(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            closing = true;
            registrations.drain();
        }
    }
}
