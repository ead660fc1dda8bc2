package io.serviceregistry.spring;

import io.serviceregistry.spring.internal.CallAttempts;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** The blocking Spring Cloud {@link DiscoveryClient} that is backed by the service registry. */
final class RegistryDiscoveryClient implements DiscoveryClient {

    private final DiscoveryViewCache services;

    RegistryDiscoveryClient(DiscoveryViewCache services) {
        this.services = services;
    }

    /** Returns the lowest precedence. This client may fail during a registry outage, and Spring Cloud tries no others after a failure. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public String description() {
        return "Service registry";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        try {
            return services.instances(serviceId, CallAttempts.ofThread()).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : e;
        }
    }

    @Override
    public List<String> getServices() {
        return services.names();
    }

    /** Does nothing, because lookups are served from memory. The registry's own health indicator reports the connection state. */
    @Override
    public void probe() {}
}
