package io.serviceregistry.spring.internal;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestFactory;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancerClientRequestTransformer;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.server.mvc.handler.ProxyExchange;
import org.springframework.cloud.gateway.server.mvc.handler.RestClientProxyExchange;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.web.reactive.function.client.WebClient;

/** Auto-configuration for weights, ejection and failover in each HTTP client that the application has. Its own beans take precedence. */
@AutoConfiguration(
        afterName = {
            "io.serviceregistry.spring.DiscoveryAutoConfiguration",
            "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration",
            "org.springframework.cloud.gateway.server.mvc.GatewayServerMvcAutoConfiguration"
        },
        beforeName = {
            "org.springframework.cloud.loadbalancer.config.BlockingLoadBalancerClientAutoConfiguration",
            "org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerClientAutoConfiguration"
        })
@ConditionalOnClass(value = LoadBalancerClientFactory.class, name = "org.springframework.web.client.RestClient")
@ConditionalOnBean({BalancedServices.class, LoadBalancerClientFactory.class})
@ConditionalOnProperty(name = "serviceregistry.discovery.load-balancing", matchIfMissing = true)
@LoadBalancerClients(defaultConfiguration = RegistryLoadBalancer.Installer.class)
class LoadBalancingAutoConfiguration {

    @Bean
    CallResultReporter registryCallResultReporter(BalancedServices services) {
        return new CallResultReporter(services);
    }

    @Bean
    @ConditionalOnMissingBean
    LoadBalancerClient blockingLoadBalancerClient(LoadBalancerClientFactory factory, BalancedServices services) {
        return new BlockingFailover(factory, services);
    }

    @Bean
    @ConditionalOnMissingBean
    LoadBalancerRequestFactory loadBalancerRequestFactory(
            LoadBalancerClient client, ObjectProvider<LoadBalancerRequestTransformer> transformers) {
        return new RepeatableRequestFactory(client, transformers.orderedStream().toList());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(WebClient.class)
    static class ForWebClient {

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnProperty(
                name = "spring.cloud.loadbalancer.retry.enabled",
                havingValue = "false",
                matchIfMissing = true)
        ReactorLoadBalancerExchangeFilterFunction loadBalancerExchangeFilterFunction(
                LoadBalancerClientFactory factory,
                ObjectProvider<LoadBalancerClientRequestTransformer> transformers,
                BalancedServices services) {
            return new WebClientFailover(factory, transformers.orderedStream().toList(), services);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "feign.Capability")
    static class ForFeign {

        @Bean
        FeignFailover registryFeignFailover(BalancedServices services) {
            return new FeignFailover(services);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(GlobalFilter.class)
    static class ForReactiveGateway {

        @Bean
        ReactiveGatewayFailover registryReactiveGatewayFailover(BalancedServices services) {
            return new ReactiveGatewayFailover(services);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ProxyExchange.class)
    @ConditionalOnBean(RestClientProxyExchange.class)
    static class ForServletGateway {

        @Bean
        ServletGatewayFailover registryServletGatewayFailover(LoadBalancerClient client, BalancedServices services) {
            return new ServletGatewayFailover(client, services);
        }

        @Bean
        @Primary
        ProxyExchange registryProxyExchange(ServletGatewayFailover failover, RestClientProxyExchange proxy) {
            return failover.decorate(proxy);
        }
    }
}
