package io.serviceregistry.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.metrics.RegistryClientMetrics;
import java.nio.file.Path;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The one client of the application, and its metrics. */
@AutoConfiguration
@ConditionalOnProperty(name = "serviceregistry.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ServiceRegistryProperties.class)
class ServiceRegistryAutoConfiguration {

    /** Closed after the web server, as all beans are. */
    @Bean
    @ConditionalOnMissingBean
    RegistryClient registryClient(ServiceRegistryProperties properties) {
        RegistryClient.Builder client = RegistryClient.builder();
        Path ca = properties.ca();
        if (ca != null) {
            client.tls(ClientTls.trusting(ca));
        }
        try {
            return client.addresses(properties.addresses()).build();
        } catch (IllegalArgumentException e) {
            if (ca != null && String.valueOf(e.getMessage()).contains(ca.toString())) {
                throw new InvalidConfigurationPropertyValueException("serviceregistry.ca", ca, e.getMessage());
            }
            throw new InvalidConfigurationPropertyValueException(
                    "serviceregistry.addresses", properties.addresses(), e.getMessage());
        }
    }

    /** Spring Boot binds it to the application's meter registry. */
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
