package io.serviceregistry.spring;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** For callers that block. */
final class RegistryDiscoveryClient implements DiscoveryClient {

    private final FollowedServices services;

    RegistryDiscoveryClient(FollowedServices services) {
        this.services = services;
    }

    /** Last: Spring Cloud asks no further source after one that fails, as this one may while the registry is away. */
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
            return services.instances(serviceId).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException known ? known : e;
        }
    }

    @Override
    public List<String> getServices() {
        return services.names();
    }

    /** Always able to answer; whether the registry is reached, its own health indicator says. */
    @Override
    public void probe() {}
}
