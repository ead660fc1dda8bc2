package io.serviceregistry.cli.local;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** An optional API of the local nodes. Each node serves it on a port of its own, next to the port of the original program. */
public enum OptionalNodeApi {
    DNS("DNS", 8600),
    CONSUL("Consul", 8500),
    EUREKA("Eureka", 8760);

    static final int MAX_PORT = 65_535;

    private final String title;
    private final int basePort;

    OptionalNodeApi(String title, int basePort) {
        this.title = title;
        this.basePort = basePort;
    }

    /** Returns the API's display name for messages. */
    public String title() {
        return title;
    }

    /** Returns the name of the API's section in the node configuration. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the port of a node in an environment that may override it; 0 means the HTTP port. */
    public int port(LocalNode node, Map<String, String> environment) {
        String first = environment.getOrDefault(portVariable(), "").strip();
        if (!first.matches("[0-9]{1,5}")) {
            return port(node);
        }
        int port = Integer.parseInt(first);
        return port == 0 ? 0 : port + node.portIndex() - 1;
    }

    int port(LocalNode node) {
        return basePort + node.portOffset() + node.portIndex();
    }

    /**
     * Returns the port variables to set for a node. Nodes inherit the environment, so a variable such as {@code REGISTRY_DNS_PORT} would
     * give all of them one port. It names the port of n1 instead, and the other nodes take the following ports.
     */
    static Map<String, String> portVariables(LocalNode node, Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>();
        for (OptionalNodeApi api : values()) {
            if (environment.getOrDefault(api.portVariable(), "").strip().matches("[0-9]{1,5}")) {
                variables.put(api.portVariable(), Integer.toString(api.port(node, environment)));
            }
        }
        return variables;
    }

    private String portVariable() {
        return "REGISTRY_" + name() + "_PORT";
    }
}
