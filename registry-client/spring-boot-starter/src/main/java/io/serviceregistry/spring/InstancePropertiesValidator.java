package io.serviceregistry.spring;

import io.serviceregistry.client.grpc.EndpointUri;
import io.serviceregistry.spring.ServiceRegistryProperties.InstanceProperties;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Validates the {@code serviceregistry.instance} properties locally, so that common mistakes are reported by property name even if the
 * registry is unreachable. The registry checks the remaining rules, and its rejection also fails the startup.
 */
final class InstancePropertiesValidator {
    private static final Duration MIN_TTL = Duration.ofSeconds(1);
    private static final Duration MAX_TTL = Duration.ofHours(24);
    private static final Duration MAX_WARMUP = Duration.ofHours(1);
    private static final int MAX_PORT = 65_535;
    private static final int MAX_WEIGHT = 1_000_000;

    private InstancePropertiesValidator() {}

    static void check(InstanceProperties instance) {
        Duration ttl = instance.ttl();
        require(ttl.compareTo(MIN_TTL) >= 0 && ttl.compareTo(MAX_TTL) <= 0, "ttl", ttl, "1s to 24h");
        Integer port = instance.port();
        require(port == null || (port > 0 && port <= MAX_PORT), "port", port, "1 to " + MAX_PORT);
        int weight = instance.weight();
        require(weight > 0 && weight <= MAX_WEIGHT, "weight", weight, "1 to " + MAX_WEIGHT);
        require(instance.warmup().compareTo(MAX_WARMUP) <= 0, "warmup", instance.warmup(), "0s to 1h");
        boolean validZone = instance.zone().matches("[A-Za-z0-9._-]{0,64}");
        require(validZone, "zone", instance.zone(), "at most 64 letters, digits, dots, underscores and dashes");
        String host = instance.host();
        boolean validHost = host == null || isHost(LocalInstanceDescriptor.bracketed(host));
        require(validHost, "host", host, "a host name or an IP address, without a scheme or a port");
        String scheme = instance.scheme();
        require(scheme == null || scheme.matches("[A-Za-z][A-Za-z0-9.-]*"), "scheme", scheme, "a scheme such as https");
        // Spring Boot keeps an unresolved placeholder as literal text, which would give all replicas the same instance
        // id.
        String id = instance.id();
        require(id == null || !id.contains("${"), "id", id, "an id whose placeholders are all resolved");
    }

    private static boolean isHost(String host) {
        return host.matches("\\[[0-9A-Fa-f:.]+(%.+)?]|[^\\[/@?#]+")
                && EndpointUri.read("http://" + host + ":1").isPresent();
    }

    private static void require(boolean valid, String property, @Nullable Object value, String expected) {
        if (!valid) {
            throw new InvalidConfigurationPropertyValueException(
                    "serviceregistry.instance." + property, value, "expected: " + expected);
        }
    }
}
