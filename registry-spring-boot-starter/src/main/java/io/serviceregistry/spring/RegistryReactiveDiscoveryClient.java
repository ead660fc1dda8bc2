package io.serviceregistry.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The same for callers that do not block. */
final class RegistryReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final FollowedServices services;

    RegistryReactiveDiscoveryClient(FollowedServices services) {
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
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Mono.fromFuture(() -> services.instances(serviceId)).flatMapIterable(instances -> instances);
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
