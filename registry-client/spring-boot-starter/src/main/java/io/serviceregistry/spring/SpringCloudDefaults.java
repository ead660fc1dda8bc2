package io.serviceregistry.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Sets Spring Cloud defaults that suit live service views. The application's own properties take precedence. */
final class SpringCloudDefaults implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    /** Disabled by default: the load balancer's cache would return a removed instance for up to 35 s, and is no faster than a view. */
    static final String CACHE = "spring.cloud.loadbalancer.cache.enabled";

    /** Disabled by default: during a registry outage, a health check that lists the services would take 12 s and then report DOWN. */
    private static final String LISTING_HEALTH = "spring.cloud.discovery.client.health-indicator.use-services-query";

    /** Defaults to the zone of the instance. Without this property, the load balancer silently ignores zone preference. */
    private static final String ZONE = "spring.cloud.loadbalancer.zone";

    /**
     * The properties that enable discovery through the registry. If any is false, another source supplies instances and may need the cache.
     */
    static final List<String> ENABLE_PROPERTIES =
            List.of("serviceregistry.enabled", "serviceregistry.discovery.enabled", "spring.cloud.discovery.enabled");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        Map<String, Object> defaults = new HashMap<>();
        if (ENABLE_PROPERTIES.stream().allMatch(each -> environment.getProperty(each, Boolean.class, true))) {
            defaults.putAll(Map.of(CACHE, "false", LISTING_HEALTH, "false"));
            String zone = Binder.get(environment)
                    .bind("serviceregistry.instance.zone", String.class)
                    .orElse("");
            if (!zone.isBlank()) {
                defaults.put(ZONE, zone.strip());
            }
        }
        // Adding the source last is not enough, because Spring Boot later moves the application's default
        // properties behind it.
        defaults.keySet().removeIf(environment::containsProperty);
        environment.getPropertySources().addLast(new MapPropertySource("serviceregistry defaults", defaults));
    }
}
