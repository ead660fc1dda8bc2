package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Registers the application when its context is refreshed, and deregisters it when the beans are destroyed. A context that is
 * stopped but not closed drains and deregisters, and registers again when it is started.
 */
final class ApplicationRegistration implements SmartLifecycle, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationRegistration.class);
    private static final String REQUIRED_WITHIN = "serviceregistry.registration.required-within";
    private static final String NO_PORT = "the application has no web server or gRPC server with a known port; set"
            + " serviceregistry.instance.port, or serviceregistry.registration.enabled=false";

    private final LocalRegistrations registrations;
    private final LocalInstanceDescriptor description;
    private final RegistrationHooks hooks;
    private final @Nullable Duration requiredWithin;
    private final ConfigurableApplicationContext context;
    private volatile boolean stopped;
    private volatile boolean closing;
    private volatile boolean registered;

    ApplicationRegistration(
            LocalRegistrations registrations,
            LocalInstanceDescriptor description,
            RegistrationHooks hooks,
            @Nullable Duration requiredWithin,
            ConfigurableApplicationContext context) {
        this.registrations = registrations;
        this.description = description;
        this.hooks = hooks;
        this.requiredWithin = requiredWithin;
        this.context = context;
    }

    /** Registers on a context event, because a gRPC server has the same lifecycle phase as this bean and may restart after it. */
    @EventListener({ContextRefreshedEvent.class, ContextStartedEvent.class})
    void started(ApplicationContextEvent event) {
        if (event.getApplicationContext() == context) {
            register();
        }
    }

    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void closing(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            closing = true;
        }
    }

    private void register() {
        if (registered || description.servers().isMockWebEnvironment()) {
            return;
        }
        stopped = false;
        registrations.resume();
        if (!description.hasPort()) {
            if (requiredWithin != null) {
                throw new InvalidConfigurationPropertyValueException(REQUIRED_WITHIN, requiredWithin, NO_PORT);
            }
            LOG.warn("Not registering: {}", NO_PORT);
            return;
        }
        hooks.aroundRegister(() -> {
            Registration registration = registrations.registerOwn(description);
            InstanceSpec spec = registration.spec();
            registered = true;
            LOG.info("Registering {} at {}", spec.key(), spec.endpoints().get(0).uri());
            description.machine().warnIfUnreachable(description.address().host());
            if (requiredWithin != null) {
                awaitRegistered(registration, requiredWithin);
            }
            return spec;
        });
    }

    private static void awaitRegistered(Registration registration, Duration timeout) {
        try {
            registration.awaitRegistered(timeout);
        } catch (RegistryException e) {
            throw new InvalidConfigurationPropertyValueException(
                    REQUIRED_WITHIN, timeout, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Drains and deregisters on a context stop, before the web server stops. A closing context has already drained, and deregisters last.
     */
    @Override
    public void stop() {
        if (!closing) {
            registrations.drain();
            destroy();
            description.machine().reset();
            stopped = true;
        }
    }

    /**
     * Registers again after the web server has restarted, possibly on another port. Needed because a checkpoint restore publishes no event.
     */
    @Override
    public void start() {
        if (stopped && !description.servers().isGrpcServerStopped()) {
            register();
        }
    }

    @Override
    public boolean isRunning() {
        return registered;
    }

    /** Returns false, so that Spring 7 keeps the application registered when it pauses a test context, whose web server keeps running. */
    public boolean isPauseable() {
        return false;
    }

    @Override
    public void destroy() {
        if (registered) {
            registered = false;
            if (!closing && isInRefresh()) {
                registrations.setFailure(ApplicationStatusReporter.FAILED_START);
            }
            hooks.aroundDeregister(registrations::deregisterOwn);
        }
    }

    /** A refresh that fails stops and destroys the beans before any event reports the failure. */
    private static boolean isInRefresh() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals("refresh")
                        && frame.getClassName().equals(AbstractApplicationContext.class.getName())));
    }
}
