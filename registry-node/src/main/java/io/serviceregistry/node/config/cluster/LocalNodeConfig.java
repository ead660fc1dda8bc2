package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.ConfigException;
import java.nio.file.Path;

/**
 * Settings that are specific to this node: the configuration section {@code node}.
 *
 * @param bindHost the host to listen on; if empty, the hosts of this node's addresses in the member list
 * @param zone the availability zone of this node; may be empty
 */
public record LocalNodeConfig(String id, Path dataDir, String bindHost, String zone) {
    public static final String ZONE = "node.zone";

    public LocalNodeConfig {
        if (dataDir.toString().isEmpty()) {
            throw new ConfigException("node.data-dir", "", "a directory");
        }
        bindHost = bindHost.replaceFirst("^\\[(.*:.*)]$", "$1"); // strips the brackets of an IPv6 address
        if (!bindHost.matches("[A-Za-z0-9._:%-]*")) {
            throw new ConfigException("node.bind-host", bindHost, "a host name or an address, or empty");
        }
        if (!zone.matches("[A-Za-z0-9._-]{0,64}")) {
            throw new ConfigException(ZONE, zone, "up to 64 of A-Z a-z 0-9 . _ -");
        }
    }
}
