package io.serviceregistry.spring;

import io.serviceregistry.client.RegistryClient;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Auto-configuration for the registry health indicator and the periodic health checks with Spring Boot 4 Actuator. */
@AutoConfiguration(
        after = {ServiceRegistryAutoConfiguration.class, RegistrationAutoConfiguration.class},
        afterName = "org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration")
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnBean(RegistryClient.class)
class HealthOfBoot4 {

    @Bean
    @ConditionalOnEnabledHealthIndicator("serviceregistry")
    HealthIndicator serviceregistryHealthIndicator(
            RegistryClient client, ObjectProvider<LocalRegistrations> registrations) {
        RegistryHealth health = new RegistryHealth(client, registrations);
        return () -> {
            RegistryHealth.Result result = health.check();
            return Health.status(result.status()).withDetails(result.details()).build();
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.annotation.Endpoint")
    @ConditionalOnBean({LocalRegistrations.class, HealthEndpoint.class})
    @ConditionalOnProperty(name = "serviceregistry.registration.health-check", matchIfMissing = true)
    static class Checks {

        @Bean
        ActuatorHealthMonitor registryHealthChecks(
                HealthEndpoint endpoint,
                HealthEndpointGroups groups,
                LocalRegistrations registrations,
                ServiceRegistryProperties properties) {
            String name = properties.registration().healthGroup();
            HealthEndpointGroup group =
                    name == null ? groups.getPrimary() : ActuatorHealth.requireGroup(groups.get(name), name);
            return ActuatorHealthMonitor.of(
                    () -> report(name == null ? endpoint.health() : endpoint.healthForPath(name), group),
                    registrations,
                    properties.registration());
        }

        private static ActuatorHealth.Report report(@Nullable HealthDescriptor health, HealthEndpointGroup group) {
            Map<String, String> components = new TreeMap<>();
            if (health == null) {
                return new ActuatorHealth.Report("UNKNOWN", 0, components); // a group without indicators
            }
            if (health instanceof CompositeHealthDescriptor composite && composite.getComponents() != null) {
                composite
                        .getComponents()
                        .forEach((name, each) ->
                                components.put(name, each.getStatus().getCode()));
            }
            int httpCode = group.getHttpCodeStatusMapper().getStatusCode(health.getStatus());
            return new ActuatorHealth.Report(health.getStatus().getCode(), httpCode, components);
        }
    }
}
