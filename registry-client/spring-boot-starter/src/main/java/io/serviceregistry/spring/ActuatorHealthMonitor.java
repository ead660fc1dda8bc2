package io.serviceregistry.spring;

import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.spring.ServiceRegistryProperties.RegistrationProperties;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Checks Actuator health periodically. A check that throws or does not finish in time counts as DOWN, as it would for an HTTP
 * check. At most one check runs at a time, so a health indicator that hangs occupies only one thread.
 */
final class ActuatorHealthMonitor implements DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(ActuatorHealthMonitor.class);

    private final ActuatorHealth health;
    private final BooleanSupplier needed;
    private final Consumer<ReportedStatus> listener;
    private final Duration interval;
    private final Duration timeout;

    /** Two threads, started on demand: one runs the health check, and the other enforces its timeout. */
    private final ScheduledExecutorService threads = DaemonThreads.scheduler("serviceregistry-health-", 2);

    private @Nullable Future<ActuatorHealth.Report> running;
    private ReportedStatus last = ReportedStatus.UP;

    /**
     * @param needed returns false while no instance is registered, to skip health indicators that may be expensive
     */
    ActuatorHealthMonitor(
            ActuatorHealth health,
            BooleanSupplier needed,
            Consumer<ReportedStatus> listener,
            Duration interval,
            Duration timeout) {
        this.health = health;
        this.needed = needed;
        this.listener = listener;
        this.interval = interval;
        this.timeout = timeout;
    }

    static ActuatorHealthMonitor of(
            ActuatorHealth health, LocalRegistrations registrations, RegistrationProperties properties) {
        requirePositive("health-interval", properties.healthInterval());
        requirePositive("health-timeout", properties.healthTimeout());
        BooleanSupplier needed = () -> !registrations.all().isEmpty();
        return new ActuatorHealthMonitor(
                health, needed, registrations::setHealth, properties.healthInterval(), properties.healthTimeout());
    }

    private static void requirePositive(String property, Duration value) {
        if (value.isZero()) {
            throw new InvalidConfigurationPropertyValueException(
                    "serviceregistry.registration." + property, value, "expected: more than 0");
        }
    }

    /** Runs the first health check synchronously, and schedules the following ones. */
    @SuppressWarnings("FutureReturnValueIgnored") // cancelled by the shutdown
    void start() {
        check();
        threads.scheduleWithFixedDelay(this::check, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    synchronized void check() {
        if (!needed.getAsBoolean()) {
            return;
        }
        Future<ActuatorHealth.Report> check = running == null ? threads.submit(health::check) : running;
        running = null;
        try {
            ActuatorHealth.Report report = check.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            report(report.toReportedStatus(), "its components are " + report.components());
        } catch (ExecutionException e) {
            report(ReportedStatus.DOWN, "a health indicator threw " + e.getCause());
        } catch (TimeoutException e) {
            running = check;
            report(ReportedStatus.DOWN, "the health indicators did not finish within " + timeout.toMillis() + " ms");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void report(ReportedStatus status, String reason) {
        if (status == last) {
            if (status != ReportedStatus.UP) {
                listener.accept(status); // replaces the status UP if an operator has set it
            }
            return;
        }
        last = status;
        if (status == ReportedStatus.UP) {
            LOG.info("The application is healthy again");
        } else {
            LOG.warn("Reporting {} because of Actuator health: {}", status, reason);
        }
        listener.accept(status);
    }

    @Override
    public void destroy() {
        threads.shutdownNow();
    }
}
