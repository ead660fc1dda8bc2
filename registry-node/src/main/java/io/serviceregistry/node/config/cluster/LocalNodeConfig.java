package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.Setting;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;

/** Settings that are specific to this node: the configuration section {@code node}. */
public record LocalNodeConfig(String id, Path dataDir, String bindHost, String zone) {
    public static final String ZONE = "node.zone";

    public LocalNodeConfig {
        bindHost = bindHost.replaceFirst("^\\[(.*:.*)]$", "$1"); // strips the brackets of an IPv6 address
        if (!bindHost.matches("[A-Za-z0-9._:%-]*")) {
            throw new ConfigException("node.bind-host", bindHost, "a host name or an address, or empty");
        }
        if (!zone.matches("[A-Za-z0-9._-]{0,64}")) {
            throw new ConfigException(ZONE, zone, "up to 64 of A-Z a-z 0-9 . _ -");
        }
    }

    public static LocalNodeConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("node", "This node", "");
        section.required("node.id", Setting.Type.TEXT, "The id of this node in `cluster.members`.");
        section.required("node.data-dir", Setting.Type.TEXT, """
                The directory of the Raft log and the snapshots: on a local disk, and used by this node only. There is no shell expansion:
                `~` and `$HOME` are rejected.""");
        Path dataDir = values.directory("node.data-dir");
        return new LocalNodeConfig(
                values.text("node.id"),
                dataDir,
                section.text(ConfigKeys.BIND_HOST, "", """
                        The host to listen on. If empty, the node listens on the hosts of its addresses in `cluster.members`. Use `0.0.0.0`
                        for all interfaces, as in a container."""),
                section.text(ZONE, "", """
                        The availability zone, such as eu-1a. If a health check fails on this node, the node asks a second node to confirm
                        the failure, and prefers a node in another zone."""));
    }
}
