package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.Setting;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.ArrayList;
import java.util.List;

/**
 * Settings that the Consul, Eureka and DNS APIs have in common.
 *
 * @param name the name of the configuration section
 * @param port the dedicated port of the API, or 0 to share the HTTP port
 * @param namespace the namespace of the requests that name none
 */
public record CompatApiConfig(String name, boolean enabled, int port, String namespace) {
    public CompatApiConfig {
        if (!namespace.matches("[A-Za-z0-9._-]{1,255}")) {
            throw new ConfigException(name + ".namespace", namespace, "1 to 255 of A-Z a-z 0-9 . _ -");
        }
    }

    /** Declares and reads the three common settings. If the default port is 0, the API can share the HTTP port. */
    static CompatApiConfig read(
            SettingsSection section,
            String protocol,
            int defaultPort,
            String portDescription,
            String namespaceDescription) {
        String name = section.name();
        return new CompatApiConfig(
                name,
                section.flag(name + ".enabled", false, "Serves the " + protocol + " API."),
                section.port(name + ".port", defaultPort, portDescription),
                section.text(name + ".namespace", "default", namespaceDescription));
    }

    /** Returns the API of each section that has declared a port. */
    public static List<CompatApiConfig> all(TypedConfigReader values) {
        List<CompatApiConfig> apis = new ArrayList<>();
        for (Setting setting : values.settings()) {
            if (setting.type() == Setting.Type.PORT) {
                String name = setting.section();
                apis.add(new CompatApiConfig(
                        name,
                        values.flag(name + ".enabled"),
                        values.number(setting.key()),
                        values.text(name + ".namespace")));
            }
        }
        return List.copyOf(apis);
    }

    public boolean hasOwnPort() {
        return port != 0;
    }

    public String portKey() {
        return name + ".port";
    }
}
