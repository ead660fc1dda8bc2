package io.serviceregistry.spring.internal;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.DefaultResponse;
import org.springframework.cloud.client.loadbalancer.EmptyResponse;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.core.ReactorServiceInstanceLoadBalancer;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.SelectedInstanceCallback;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import reactor.core.publisher.Mono;

/** Replaces Spring's default round robin with the client's balancer, for the instances that the application's suppliers offer. */
final class RegistryLoadBalancer implements ReactorServiceInstanceLoadBalancer {
    private final ServiceInstanceListSupplier supplier;
    private final BalancedServices services;
    private final AtomicInteger position =
            new AtomicInteger(ThreadLocalRandom.current().nextInt());

    private RegistryLoadBalancer(ServiceInstanceListSupplier supplier, BalancedServices services) {
        this.supplier = supplier;
        this.services = services;
    }

    @Override
    @SuppressWarnings("rawtypes") // Spring Cloud's signature
    public Mono<Response<ServiceInstance>> choose(Request request) {
        return Mono.defer(() -> {
            CallAttempts call = Objects.requireNonNullElseGet(CallAttempts.ofThread(), CallAttempts::new);
            // If the application's routing accepts only ejected instances, a call that may fail is better than none.
            return offered(request, call, true)
                    .switchIfEmpty(offered(request, call, false))
                    .map(instances -> pick(call.preferUntried(instances), call))
                    .defaultIfEmpty(new EmptyResponse());
        });
    }

    private Mono<List<ServiceInstance>> offered(Request<?> request, CallAttempts call, boolean avoidEjected) {
        return ReactiveFailover.deferBound(call, () -> {
            call.setAvoidsEjected(avoidEjected);
            return supplier.get(request).next().filter(instances -> !instances.isEmpty());
        });
    }

    private Response<ServiceInstance> pick(List<ServiceInstance> offered, CallAttempts call) {
        ServiceInstance chosen = services.findOwner(offered.get(0))
                .flatMap(service -> service.pick(offered))
                .orElseGet(() -> offered.get(Math.floorMod(position.getAndIncrement(), offered.size())));
        call.setChosen(chosen);
        if (supplier instanceof SelectedInstanceCallback callback) {
            callback.selectedServiceInstance(chosen);
        }
        return new DefaultResponse(chosen);
    }

    /**
     * Installs the balancer in the child context of a service, if Spring has created its default one there. A conditional bean would not do:
     * default configurations are unordered, so the condition might miss the application's own balancer.
     */
    static final class Installer implements BeanPostProcessor {
        private final ConfigurableListableBeanFactory beans;

        Installer(ConfigurableApplicationContext context) {
            this.beans = context.getBeanFactory();
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof RoundRobinLoadBalancer) || !beans.containsBeanDefinition(name)) {
                return bean;
            }
            String declaredBy = beans.getBeanDefinition(name).getFactoryBeanName();
            if (declaredBy == null || !beans.isTypeMatch(declaredBy, LoadBalancerClientConfiguration.class)) {
                return bean;
            }
            ServiceInstanceListSupplier supplier =
                    beans.getBeanProvider(ServiceInstanceListSupplier.class).getIfAvailable();
            return supplier == null ? bean : new RegistryLoadBalancer(supplier, beans.getBean(BalancedServices.class));
        }
    }
}
