package io.serviceregistry.node.config;

import java.nio.file.Path;

/**
 * What is this node's alone: the section {@code node}.
 *
 * @param bindHost where it listens; empty means the host of its address in the list of members
 * @param zone where it stands; may be empty
 */
public record SelfConfig(String id, Path dataDir, String bindHost, String zone) {
    static final String ZONE = "node.zone";

    public SelfConfig {
        if (dataDir.toString().isEmpty()) {
            throw new ConfigException("node.data-dir", "", "a directory");
        }
        bindHost = bindHost.replaceFirst("^\\[(.*:.*)]$", "$1"); // IPv6, as it is written in addresses
        if (!bindHost.matches("[A-Za-z0-9._:%-]*")) {
            throw new ConfigException("node.bind-host", bindHost, "a host name or an address, or empty");
        }
        if (!zone.matches("[A-Za-z0-9._-]{0,64}")) {
            throw new ConfigException(ZONE, zone, "up to 64 of A-Z a-z 0-9 . _ -");
        }
    }
}
