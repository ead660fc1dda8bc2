package io.serviceregistry.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/** Settings of Spring Cloud that are right for live views. Whatever the application sets itself wins. */
final class SpringCloudDefaults implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    /** A cache would go on naming an instance for up to 35 s after it has left, and is no quicker than a view. */
    static final String CACHE = "spring.cloud.loadbalancer.cache.enabled";

    /** While the registry is away, a health check that lists its services would take 12 s, and then say DOWN. */
    private static final String LISTING_HEALTH = "spring.cloud.discovery.client.health-indicator.use-services-query";

    /** The caller's own zone: without it the load balancer prefers none, and does not say so. */
    private static final String ZONE = "spring.cloud.loadbalancer.zone";

    /** With any of these off, instances come from another source, which may need the cache. */
    static final List<String> SWITCHES =
            List.of("serviceregistry.enabled", "serviceregistry.discovery.enabled", "spring.cloud.discovery.enabled");

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ConfigurableEnvironment environment = context.getEnvironment();
        if (SWITCHES.stream().allMatch(each -> environment.getProperty(each, Boolean.class, true))) {
            Map<String, Object> defaults = new HashMap<>(Map.of(CACHE, "false", LISTING_HEALTH, "false"));
            String zone = Binder.get(environment)
                    .bind("serviceregistry.instance.zone", String.class)
                    .orElse("");
            if (!zone.isBlank()) {
                defaults.put(ZONE, zone.strip());
            }
            // Being last is not enough: Spring Boot moves the application's default properties behind these.
            defaults.keySet().removeIf(environment::containsProperty);
            environment.getPropertySources().addLast(new MapPropertySource("serviceregistry defaults", defaults));
        }
    }
}
