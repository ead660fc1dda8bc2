package io.serviceregistry.spring;

import io.serviceregistry.spring.internal.CallAttempts;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The non-blocking Spring Cloud {@link ReactiveDiscoveryClient} that is backed by the service registry. */
final class RegistryReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final DiscoveryViewCache services;

    RegistryReactiveDiscoveryClient(DiscoveryViewCache services) {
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
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Mono.fromFuture(() -> services.instances(serviceId, CallAttempts.ofThread()))
                .flatMapIterable(instances -> instances);
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromCallable(services::names)
                .subscribeOn(Schedulers.boundedElastic())
                .flatMapIterable(names -> names);
    }

    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.empty();
    }
}
