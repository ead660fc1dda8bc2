package io.serviceregistry.spring;

import io.serviceregistry.client.RegistryClient;
import java.time.Duration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Registers the application; also obeys the property by which Spring Cloud turns this off for any registry. */
@AutoConfiguration(after = {ServiceRegistryAutoConfiguration.class, UtilAutoConfiguration.class})
@ConditionalOnBean(RegistryClient.class)
@ConditionalOnProperty(
        name = {"serviceregistry.registration.enabled", "spring.cloud.service-registry.auto-registration.enabled"},
        matchIfMissing = true)
class RegistrationAutoConfiguration {

    private static final Duration TO_BE_KNOWN = Duration.ofSeconds(5); // no longer: the registry may be away

    @Bean
    ApplicationRegistration applicationRegistration(
            RegistryClient client,
            ServiceRegistryProperties properties,
            InetUtils inet,
            ApplicationAvailability availability,
            ConfigurableApplicationContext context) {
        SelfDescription description = new SelfDescription(properties, context.getEnvironment(), inet);
        return new ApplicationRegistration(
                client, description, properties.registration(), availability, context, TO_BE_KNOWN);
    }
}
