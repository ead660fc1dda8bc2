package io.serviceregistry.spring;

import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;

/**
 * Auto-configuration that registers the application. Honors Spring Cloud's properties for disabling registration, but needs neither Spring
 * Cloud nor Actuator.
 */
@AutoConfiguration(
        after = ServiceRegistryAutoConfiguration.class,
        beforeName = "org.springframework.cloud.client.serviceregistry.ServiceRegistryAutoConfiguration")
@ConditionalOnBean(RegistryClient.class)
@ConditionalOnProperty(
        name = {"serviceregistry.registration.enabled", "spring.cloud.service-registry.enabled"},
        matchIfMissing = true)
class RegistrationAutoConfiguration {

    private static final String AUTOMATIC = "spring.cloud.service-registry.auto-registration.enabled";
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5); // short, as the registry may be unreachable

    @Bean
    LocalRegistrations registryRegistrations(RegistryClient client, ServiceRegistryProperties properties) {
        return new LocalRegistrations(client, properties.registration().drain(), STATUS_TIMEOUT);
    }

    @Bean
    ApplicationServers registryApplicationServers(ConfigurableApplicationContext context) {
        return new ApplicationServers(context);
    }

    @Bean
    LocalInstanceDescriptor registrySelfDescription(
            ServiceRegistryProperties properties, ApplicationServers servers, ConfigurableApplicationContext context) {

        MachineAddress address = new MachineAddress(properties.nodes(), context.getEnvironment());
        return new LocalInstanceDescriptor(properties, context.getEnvironment(), servers, address);
    }

    @Bean
    MachineAddressMonitor registryAddressMonitor(
            LocalInstanceDescriptor description, LocalRegistrations registrations) {
        return new MachineAddressMonitor(description, registrations);
    }

    @Bean
    ApplicationStatusReporter registryApplicationStatus(
            LocalRegistrations registrations,
            ObjectProvider<ActuatorHealthMonitor> health,
            ConfigurableApplicationContext context) {
        return new ApplicationStatusReporter(
                registrations, () -> health.ifAvailable(ActuatorHealthMonitor::start), context);
    }

    @Bean
    @ConditionalOnProperty(name = AUTOMATIC, matchIfMissing = true)
    ApplicationRegistration applicationRegistration(
            LocalRegistrations registrations,
            LocalInstanceDescriptor description,
            ObjectProvider<RegistrationHooks> hooks,
            ServiceRegistryProperties properties,
            ConfigurableApplicationContext context) {
        RegistrationHooks hooksOrNone = hooks.getIfAvailable(() -> RegistrationHooks.NONE);
        Duration requiredWithin = properties.registration().requiredWithin();
        return new ApplicationRegistration(registrations, description, hooksOrNone, requiredWithin, context);
    }

    /**
     * The Spring Cloud registration beans. Those of another starter take precedence, so that an application can keep the Consul or Eureka
     * starter during a migration.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Registration.class)
    static class SpringCloud {

        @Bean
        @Fallback
        CloudRegistration registryRegistration(LocalInstanceDescriptor description) {
            return new CloudRegistration(description);
        }

        @Bean
        @Fallback
        CloudServiceRegistry registryServiceRegistry(
                LocalRegistrations registrations, RegistryClient client, ServiceRegistryProperties properties) {
            return new CloudServiceRegistry(registrations, client, properties);
        }

        @Bean
        @Fallback
        @ConditionalOnProperty(name = AUTOMATIC, matchIfMissing = true)
        CloudRegistrationHooks registryAutoServiceRegistration(
                CloudRegistration registration,
                ObjectProvider<RegistrationLifecycle<Registration>> lifecycles,
                ApplicationEventPublisher events) {
            return new CloudRegistrationHooks(
                    registration, lifecycles.orderedStream().toList(), events);
        }
    }
}
