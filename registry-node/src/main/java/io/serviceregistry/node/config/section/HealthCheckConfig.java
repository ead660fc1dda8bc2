package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Health check settings: the configuration section {@code checks}.
 *
 * @param allowed the restricted kinds of address to which this node may send probes
 */
public record HealthCheckConfig(Set<RestrictedTarget> allowed) {
    public static final String ALLOW = "checks.allow";

    /** A kind of address that is not probed by default, because a node can reach it but a client that registers an instance might not. */
    public enum RestrictedTarget {
        LOOPBACK,
        LINK_LOCAL,
        NODES;

        /** Returns the name as it is written in the configuration. */
        public String configValue() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }

        private static RestrictedTarget of(String configValue) {
            return Stream.of(values())
                    .filter(each -> each.configValue().equalsIgnoreCase(configValue.replace('_', '-')))
                    .findFirst()
                    .orElseThrow(() -> new ConfigException(
                            ALLOW,
                            configValue,
                            "any of loopback, link-local, nodes, as a list or with commas between them"));
        }
    }

    public HealthCheckConfig {
        allowed = Set.copyOf(allowed);
    }

    public static HealthCheckConfig read(TypedConfigReader values) {
        return new HealthCheckConfig(
                values.list(ALLOW).stream().map(RestrictedTarget::of).collect(Collectors.toSet()));
    }
}
