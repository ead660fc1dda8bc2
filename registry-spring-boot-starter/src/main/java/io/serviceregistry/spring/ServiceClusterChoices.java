package io.serviceregistry.spring;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.spring.ServiceRegistryProperties.DiscoveryProperties;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** The cluster in which each service is discovered, according to the {@code serviceregistry.discovery} properties. */
record ServiceClusterChoices(ClusterChoice general, Map<String, ClusterChoice> byService) {

    private static final String PREFIX = "serviceregistry.discovery.";

    /** Reads the properties, and throws if they are invalid. */
    static ServiceClusterChoices from(DiscoveryProperties properties) {
        ClusterChoice general = choice(PREFIX, properties.cluster(), properties.failover(), properties.minHealthy());
        Map<String, ClusterChoice> byService = new TreeMap<>();
        properties.services().forEach((service, own) -> {
            boolean inherits = own.cluster() == null && own.failover() == null;
            byService.put(
                    service,
                    choice(
                            PREFIX + "services." + service + '.',
                            inherits ? properties.cluster() : own.cluster(),
                            inherits ? properties.failover() : Boolean.TRUE.equals(own.failover()),
                            Objects.requireNonNullElse(own.minHealthy(), properties.minHealthy())));
        });
        return new ServiceClusterChoices(general, byService);
    }

    ClusterChoice of(String service) {
        return byService.getOrDefault(service, general);
    }

    /** Returns the services whose own properties may select a remote cluster. */
    Stream<String> remoteServices() {
        return byService.keySet().stream().filter(service -> !of(service).equals(ClusterChoice.DEFAULT));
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
