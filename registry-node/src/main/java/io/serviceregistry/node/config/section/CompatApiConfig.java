package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.RangeCheck;

/**
 * Settings that the Consul, Eureka and DNS APIs have in common.
 *
 * @param name the name of the configuration section
 * @param port the dedicated port of the API, or 0 to share the HTTP port
 * @param namespace the single namespace that the API serves, since these protocols have no namespaces
 */
public record CompatApiConfig(String name, boolean enabled, int port, String namespace) {
    static final int MAX_PORT = 65_535;

    public CompatApiConfig {
        RangeCheck.check(name + ".port", port, 0, MAX_PORT);
        if (!namespace.matches("[A-Za-z0-9._-]{1,255}")) {
            throw new ConfigException(name + ".namespace", namespace, "1 to 255 of A-Z a-z 0-9 . _ -");
        }
    }

    static CompatApiConfig read(String name, TypedConfigReader values) {
        return new CompatApiConfig(
                name, values.flag(name + ".enabled"), values.number(name + ".port"), values.text(name + ".namespace"));
    }

    public boolean hasOwnPort() {
        return port != 0;
    }

    public String portKey() {
        return name + ".port";
    }
}
