package io.serviceregistry.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.metrics.RegistryClientMetrics;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Auto-configuration for the application's shared {@code RegistryClient} and its metrics. */
@AutoConfiguration
@ConditionalOnProperty(name = "serviceregistry.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ServiceRegistryProperties.class)
class ServiceRegistryAutoConfiguration {

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor registryPropertyBindHandler() {
        return PropertyBindHandler::new;
    }

    /** Creates the registry client. Like all beans, it is closed after the web server has stopped. */
    @Bean
    @ConditionalOnMissingBean
    RegistryClient registryClient(ServiceRegistryProperties properties) {
        return RegistryClientFactory.create(properties);
    }

    /** Provides the client's meter binder, which Spring Boot binds to the application's meter registry. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        @ConditionalOnMissingBean
        RegistryClientMetrics registryClientMetrics(RegistryClient client) {
            return new RegistryClientMetrics(client);
        }
    }
}
