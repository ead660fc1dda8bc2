package io.serviceregistry.spring;

import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.config.LoadBalancerCacheAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** What Spring Cloud's load balancer, Gateway and Feign find others by. */
@AutoConfiguration(
        after = ServiceRegistryAutoConfiguration.class,
        before = {
            CommonsClientAutoConfiguration.class,
            ReactiveCommonsClientAutoConfiguration.class,
            LoadBalancerCacheAutoConfiguration.class
        })
@ConditionalOnBean(RegistryClient.class)
@ConditionalOnProperty(name = "serviceregistry.discovery.enabled", matchIfMissing = true)
@ConditionalOnDiscoveryEnabled
class DiscoveryAutoConfiguration {

    /** Each time costs one listing of the services, which a node answers by itself. */
    private static final Duration ROUTES_PERIOD = Duration.ofSeconds(10);

    @Bean
    FollowedServices followedServices(RegistryClient client, ServiceRegistryProperties properties) {
        return new FollowedServices(
                client, properties.namespace(), properties.discovery().cacheDirectory());
    }

    @Bean
    @ConditionalOnProperty("spring.cloud.gateway.server.webflux.discovery.locator.enabled")
    RouteRefresh registryRouteRefresh(ApplicationEventPublisher events) {
        return new RouteRefresh(events, ROUTES_PERIOD);
    }

    /** Not in the way of the application's own cache manager. */
    @Bean(autowireCandidate = false)
    @ConditionalOnProperty(name = SpringCloudDefaults.CACHE, havingValue = "false")
    LoadBalancerCacheManager nothingToCache() {
        return new NothingToCache();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {

        @Bean
        RegistryDiscoveryClient registryDiscoveryClient(FollowedServices services) {
            return new RegistryDiscoveryClient(services);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnReactiveDiscoveryEnabled
    static class Reactive {

        @Bean
        RegistryReactiveDiscoveryClient registryReactiveDiscoveryClient(FollowedServices services) {
            return new RegistryReactiveDiscoveryClient(services);
        }
    }
}
