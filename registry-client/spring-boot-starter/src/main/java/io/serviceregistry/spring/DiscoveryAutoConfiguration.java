package io.serviceregistry.spring;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.spring.internal.BalancedServices;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Auto-configuration for the discovery clients through which Spring Cloud LoadBalancer, Gateway and Feign find services. */
@AutoConfiguration(
        after = ServiceRegistryAutoConfiguration.class,
        beforeName = {
            "org.springframework.cloud.client.CommonsClientAutoConfiguration",
            "org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration",
            "org.springframework.cloud.loadbalancer.config.LoadBalancerCacheAutoConfiguration"
        })
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(RegistryClient.class)
@ConditionalOnProperty(name = "serviceregistry.discovery.enabled", matchIfMissing = true)
@ConditionalOnDiscoveryEnabled
@Import(RequestSchemeConfiguration.class)
class DiscoveryAutoConfiguration {

    @Bean
    DiscoveryViewCache followedServices(RegistryClient client, ServiceRegistryProperties properties) {
        return new DiscoveryViewCache(client, properties);
    }

    @Bean
    BalancedServices registryBalancedServices(DiscoveryViewCache views) {
        return new BalancedServices(views::findBalanced);
    }

    @Bean
    HeartbeatPublisher registryHeartbeats(ApplicationEventPublisher events, ServiceRegistryProperties properties) {
        return new HeartbeatPublisher(events, properties.discovery().heartbeatInterval());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LoadBalancerCacheManager.class)
    static class LoadBalancer {

        /**
         * Disables the load balancer's cache. Not an autowire candidate, so that it does not conflict with the application's cache manager.
         */
        @Bean(autowireCandidate = false)
        @ConditionalOnProperty(name = SpringCloudDefaults.CACHE, havingValue = "false")
        LoadBalancerCacheManager nothingToCache() {
            return new NoOpLoadBalancerCache();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {

        @Bean
        RegistryDiscoveryClient registryDiscoveryClient(DiscoveryViewCache services) {
            return new RegistryDiscoveryClient(services);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {

        @Bean
        RegistryReactiveDiscoveryClient registryReactiveDiscoveryClient(DiscoveryViewCache services) {
            return new RegistryReactiveDiscoveryClient(services);
        }
    }
}
