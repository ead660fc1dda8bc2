package io.serviceregistry.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.kv.KeyValueStore;
import io.serviceregistry.client.lock.LockClient;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.client.metrics.RegistryClientMetrics;
import java.util.Objects;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Auto-configuration for the application's shared {@code RegistryClient}, its locks, keys and metrics, and the leader election. */
@AutoConfiguration
@ConditionalOnProperty(name = "serviceregistry.enabled", matchIfMissing = true)
@EnableConfigurationProperties({ServiceRegistryProperties.class, ElectionProperties.class})
class ServiceRegistryAutoConfiguration {

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor registryPropertyBindHandler() {
        return PropertyBindHandler::new;
    }

    /** Creates the registry client. Like all beans, it is closed after the web server has stopped. */
    @Bean
    @ConditionalOnMissingBean
    RegistryClient registryClient(ServiceRegistryProperties properties, Environment environment) {
        return RegistryClientFactory.create(properties, environment.getProperty("spring.application.name", ""));
    }

    /** Provides the locks of the application's namespace. The bean has no threads and sends nothing until it is used. */
    @Bean
    @ConditionalOnMissingBean
    LockClient registryLockClient(RegistryClient client, ServiceRegistryProperties properties) {
        return client.locks(properties.namespace());
    }

    @Bean
    @ConditionalOnMissingBean
    KeyValueStore registryKeyValueStore(RegistryClient client, ServiceRegistryProperties properties) {
        return client.kv(properties.namespace());
    }

    @Bean
    @ConditionalOnProperty(name = "serviceregistry.election.enabled", havingValue = "true")
    ApplicationLeadership applicationLeadership(
            LockClient locks,
            ElectionProperties election,
            ServiceRegistryProperties properties,
            ApplicationContext context) {
        String name = Objects.requireNonNullElse(
                election.name(),
                context.getEnvironment()
                        .getProperty("spring.application.name", "")
                        .strip());
        String value = Optional.ofNullable(election.value())
                .or(() -> Optional.ofNullable(properties.instance().id()))
                .orElseGet(() -> new MachineAddress(properties.nodes(), context.getEnvironment())
                        .get()
                        .getHostAddress());
        try {
            return new ApplicationLeadership(locks, new LockSpec(name, value, election.ttl()), context);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("serviceregistry.election." + e.getMessage(), e);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EnvironmentChangeEvent.class)
    static class Refresh {

        @Bean
        PropertyRefreshListener registryPropertyRefreshListener(ApplicationContext context) {
            return new PropertyRefreshListener(context);
        }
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
