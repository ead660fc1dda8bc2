package io.serviceregistry.testkit;

import java.util.HashMap;
import java.util.Map;

/** The settings under which the nodes of a test create their cluster by themselves, and run with any mix of TLS and access control. */
public final class DisposableCluster {
    private DisposableCluster() {}

    /** Returns the settings as environment variables, except those that the node's configuration file sets itself. */
    public static Map<String, String> environment(String yaml) {
        Map<String, String> environment = new HashMap<>();
        if (!yaml.contains("allow-bootstrap:")) {
            environment.put("REGISTRY_MEMBERSHIP_ALLOW_BOOTSTRAP", "true");
        }
        if (!yaml.contains("insecure:")) {
            environment.put("REGISTRY_INSECURE", "true");
        }
        return environment;
    }
}
