package io.serviceregistry.spring.internal;

import java.util.Optional;
import java.util.function.Function;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The services that the application has looked up in the registry.
 *
 * @param byName returns a service by the name that callers use, without opening a view or blocking
 */
public record BalancedServices(Function<String, Optional<BalancedService>> byName) {

    /** Returns the service of an instance, or empty if its instances come from another source than the registry. */
    Optional<BalancedService> findOwner(ServiceInstance instance) {
        return Optional.ofNullable(instance.getServiceId()).flatMap(byName);
    }

    void reportCancelled(ServiceInstance instance) {
        findOwner(instance).ifPresent(service -> service.reportCancelled(instance));
    }

    void report(ServiceInstance instance, boolean failed) {
        findOwner(instance).ifPresent(service -> service.report(instance, failed));
    }
}
