package io.serviceregistry.spring;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.spring.ServiceRegistryProperties.DiscoveryProperties;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** Where each service is discovered, according to the {@code serviceregistry.discovery} properties. */
record ServiceSources(Source general, Map<String, Source> byService) {

    record Source(ClusterChoice cluster, String namespace, String selector, boolean passingOnly) {}

    private static final String PREFIX = "serviceregistry.discovery.";

    /** Reads the properties, and throws if they are invalid. */
    static ServiceSources from(String namespace, DiscoveryProperties properties) {
        ClusterChoice general = choice(PREFIX, properties.cluster(), properties.failover(), properties.minHealthy());
        Map<String, Source> byService = new TreeMap<>();
        properties.services().forEach((service, own) -> {
            boolean inherits = own.cluster() == null && own.failover() == null;
            ClusterChoice cluster = choice(
                    PREFIX + "services." + service + '.',
                    inherits ? properties.cluster() : own.cluster(),
                    inherits ? properties.failover() : Boolean.TRUE.equals(own.failover()),
                    Objects.requireNonNullElse(own.minHealthy(), properties.minHealthy()));
            byService.put(
                    service,
                    new Source(
                            cluster,
                            Objects.requireNonNullElse(own.namespace(), namespace),
                            Objects.requireNonNullElse(own.selector(), ""),
                            own.passingOnly()));
        });
        return new ServiceSources(new Source(general, namespace, "", false), byService);
    }

    /** Returns the source of a service. Settings under its lower-case name, as from environment variables, apply to all spellings. */
    Source of(String service) {
        return byService.getOrDefault(service, byService.getOrDefault(service.toLowerCase(Locale.ROOT), general));
    }

    /** Returns the services whose own properties may select a remote cluster or another namespace. */
    Stream<String> servicesElsewhere() {
        return byService.keySet().stream()
                .filter(service -> !of(service).cluster().equals(ClusterChoice.DEFAULT)
                        || !of(service).namespace().equals(general.namespace()));
    }

    private static ClusterChoice choice(String prefix, @Nullable String cluster, boolean failover, int minHealthy) {
        ClusterChoice withFailover;
        try {
            withFailover = ClusterChoice.failover(minHealthy);
        } catch (IllegalArgumentException e) {
            throw new InvalidConfigurationPropertyValueException(
                    prefix + "min-healthy", minHealthy, "expected: 1 to 100000");
        }
        if (cluster != null && failover) {
            throw new InvalidConfigurationPropertyValueException(
                    prefix + "cluster", cluster, prefix + "failover is set too (expected: one of them)");
        }
        return failover ? withFailover : ClusterChoice.named(Objects.requireNonNullElse(cluster, ""));
    }
}
