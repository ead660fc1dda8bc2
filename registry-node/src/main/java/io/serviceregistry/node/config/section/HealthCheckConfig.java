package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Health check settings: the configuration section {@code checks}. */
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
        SettingsSection section = values.section("checks", "Health checks", """
                Any client that may register an instance can make the nodes probe its endpoints. See
                [Restrict probe targets](../guides/checks.md#restrict-probe-targets).""");
        List<String> allowed = section.list(ALLOW, "", """
                The groups of addresses that health checks may probe, although they are blocked by default. The value must be the same on
                every node. `loopback` is 127.0.0.0/8, ::1, 0.0.0.0 and ::. `link-local` is 169.254.0.0/16, fe80::/10 and other well-known
                cloud metadata addresses. `nodes` is the ports of the cluster's own nodes. A health check of a blocked address is critical.""");
        return new HealthCheckConfig(allowed.stream().map(RestrictedTarget::of).collect(Collectors.toSet()));
    }
}
