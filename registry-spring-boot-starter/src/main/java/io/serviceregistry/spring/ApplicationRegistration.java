package io.serviceregistry.spring;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.spring.ServiceRegistryProperties.Registering;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Keeps the application registered from when its web server has a port until it has stopped.
 *
 * <pre>
 * context refreshed, web server listens     registered, STARTING
 * ready for traffic, not ready              UP, OUT_OF_SERVICE
 * context begins to close                   DRAINING; everything goes on until callers have heard
 *   web server stops, in flight calls end   (Spring Boot's graceful shutdown)
 * beans are destroyed                       deregistered
 * context is stopped, and not closed        DRAINING, then deregistered; registered again when it is started
 * </pre>
 *
 * <p>The events are the same in all versions of Spring Boot. Called by whoever publishes them, one after the other.
 */
final class ApplicationRegistration implements SmartLifecycle, DisposableBean {

    private final RegistryClient client;
    private final SelfDescription description;
    private final Registering properties;
    private final ApplicationAvailability availability;
    private final ConfigurableApplicationContext context;
    private final Duration toBeKnown;
    private final AtomicBoolean wasReady = new AtomicBoolean();
    private volatile boolean stopped;
    private volatile @Nullable Registration registration;

    /** @param toBeKnown the longest wait until the registry knows of a status */
    ApplicationRegistration(
            RegistryClient client,
            SelfDescription description,
            Registering properties,
            ApplicationAvailability availability,
            ConfigurableApplicationContext context,
            Duration toBeKnown) {
        this.client = client;
        this.description = description;
        this.properties = properties;
        this.availability = availability;
        this.context = context;
        this.toBeKnown = toBeKnown;
    }

    /** Where it stands; empty for an application without a web server, as in most tests. */
    Optional<RegistrationState> state() {
        return Optional.ofNullable(registration).map(Registration::state);
    }

    /** Why the registry refuses the application, while it does. */
    Optional<AccessRefusedException> refusal() {
        return Optional.ofNullable(registration).flatMap(Registration::refusal);
    }

    @EventListener
    void refreshed(ContextRefreshedEvent event) {
        if (event.getApplicationContext() == context) {
            register();
        }
    }

    private void register() {
        // Set by Spring Boot when a web server has started.
        int port = context.getEnvironment().getProperty("local.server.port", Integer.class, 0);
        if (port <= 0 || registration != null) {
            return;
        }
        boolean ready = availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC;
        InstanceSpec spec = description.at(port).withStatus(ready ? ReportedStatus.UP : ReportedStatus.STARTING);
        // Spring Boot closes the context at the end of the JVM, and with it this: the client need not.
        Registration begun = client.keepRegistered(spec, RegistrationOptions.DEFAULT.keptOnExit());
        registration = begun;
        if (properties.requiredWithin() != null) {
            awaitRegistered(begun, properties.requiredWithin());
        }
        context.publishEvent(new InstanceRegisteredEvent<>(this, spec)); // Spring Cloud's health waits for it
    }

    private void awaitRegistered(Registration begun, Duration timeout) {
        try {
            begun.awaitRegistered(timeout);
        } catch (RegistryException e) {
            throw new InvalidConfigurationPropertyValueException(
                    "serviceregistry.registration.required-within", timeout, String.valueOf(e.getMessage()));
        }
    }

    /**
     * First of all listeners, so that the application is ready for those who ask itself only when callers may know of it: whoever
     * restarts instances one by one then stops the next. Later changes are not waited for: an event loop may publish them.
     */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void report(AvailabilityChangeEvent<ReadinessState> event) {
        Registration told = registration;
        // The context of a management port refuses traffic when it is closed, which is after the drain.
        if (told == null || context.isClosed()) {
            return;
        }
        boolean ready = event.getState() == ReadinessState.ACCEPTING_TRAFFIC;
        Future<?> known = told.updateStatus(ready ? ReportedStatus.UP : ReportedStatus.OUT_OF_SERVICE);
        if (ready && !wasReady.getAndSet(true)) {
            await(known);
        }
    }

    /** First of all listeners, since others begin to stop what calls need, such as executors. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void closing(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            drain();
        }
    }

    /** In the default phase, so before the web server stops. A context that closes has drained, and deregisters last. */
    @Override
    public void stop() {
        if (!context.isClosed()) {
            drain();
            destroy();
            registration = null;
            stopped = true;
        }
    }

    /** After the web server has started again, perhaps at another port. */
    @Override
    public void start() {
        if (stopped) {
            stopped = false;
            register();
        }
    }

    @Override
    public boolean isRunning() {
        return registration != null;
    }

    /** Asked by Spring 7, which pauses the contexts of tests: their web servers go on, and so does this. */
    public boolean isPauseable() {
        return false;
    }

    private void drain() {
        Registration leaving = registration;
        if (leaving == null) {
            return;
        }
        Future<?> known = leaving.updateStatus(ReportedStatus.DRAINING);
        if (!(leaving.state() instanceof RegistrationState.Registered)) {
            return;
        }
        await(known);
        try {
            Thread.sleep(properties.drain().toMillis()); // callers hear of it, and are answered as ever
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until the registry knows, but not for long: it may be away, or want no more of this instance. */
    private void await(Future<?> known) {
        try {
            known.get(toBeKnown.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The client goes on telling it, as soon as that is possible.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void destroy() {
        Registration leaving = registration;
        if (leaving != null) {
            leaving.close();
        }
    }
}
