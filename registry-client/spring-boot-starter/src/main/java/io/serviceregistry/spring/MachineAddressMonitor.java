package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Registers the application's instance at the machine's new address when that changes. Polls, because Java has no event for it. */
final class MachineAddressMonitor implements SmartInitializingSingleton, DisposableBean {
    private static final Logger LOG = LoggerFactory.getLogger(MachineAddressMonitor.class);
    private static final long INTERVAL_SECONDS = 5;

    private final LocalInstanceDescriptor description;
    private final LocalRegistrations registrations;
    private final ScheduledExecutorService scheduler = DaemonThreads.scheduler("registry-address-", 1);

    MachineAddressMonitor(LocalInstanceDescriptor description, LocalRegistrations registrations) {
        this.description = description;
        this.registrations = registrations;
    }

    @Override
    public void afterSingletonsInstantiated() {
        var unused =
                scheduler.scheduleWithFixedDelay(this::check, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    void check() {
        try {
            if (description.machine().refresh()) {
                registrations
                        .moveOwn(description)
                        .map(InstanceSpec::key)
                        .ifPresent(key -> LOG.info(
                                "The address of this machine has changed; registering {} at {}",
                                key,
                                description.address().host()));
            }
        } catch (RuntimeException e) { // it would cancel all later checks
            LOG.warn("Failed to follow the address of this machine", e);
        }
    }

    @Override
    public void destroy() {
        scheduler.shutdownNow();
    }
}
