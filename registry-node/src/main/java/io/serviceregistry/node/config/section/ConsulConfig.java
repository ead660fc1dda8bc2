package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.util.Locale;
import java.util.Optional;

/**
 * Settings of the Consul API: the configuration section {@code consul}.
 *
 * @param datacenter the datacenter name, in lower case; also used as a label in DNS names
 * @param sharedNodeName the Consul node of all callers that name none, or empty if each address is a node
 */
public record ConsulConfig(
        CompatApiConfig protocol,
        Optional<ServerUrl> bridge,
        String datacenter,
        String version,
        String sharedNodeName) {
    public static final String BRIDGE = "consul.bridge";
    public static final String DATACENTER = "consul.datacenter";
    public static final String VERSION = "consul.version";
    public static final String SHARED_NODE_NAME = "consul.shared-node-name";

    /** The syntax of a node name that a caller or this configuration chooses. */
    public static final String NODE_NAME = "[\\w.:-]{1,128}";

    /** The oldest version on which Nomad places jobs that have Consul services. */
    public static final String DEFAULT_VERSION = "1.8.0";

    public ConsulConfig {
        if (!datacenter.matches(DnsConfig.LABEL)) {
            throw new ConfigException(DATACENTER, datacenter, "1 to 63 of a-z 0-9 _ -");
        }
        if (!version.matches("[0-9]{1,4}(\\.[0-9]{1,4}){2}")) {
            throw new ConfigException(VERSION, version, "three numbers, such as " + DEFAULT_VERSION);
        }
        if (!sharedNodeName.isEmpty() && !sharedNodeName.matches(NODE_NAME)) {
            throw new ConfigException(SHARED_NODE_NAME, sharedNodeName, "1 to 128 of A-Z a-z 0-9 . _ : -");
        }
    }

    public static ConsulConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("consul", "Consul API", """
                These settings configure the Consul API, which consists of `/v1/agent`, `/v1/catalog`, `/v1/health`, `/v1/status`,
                `/v1/kv`, `/v1/txn`, `/v1/session`, `/v1/event` and `/v1/query/NAME/execute`. Connect is not supported. See
                [Consul API](consul-api.md) for the supported endpoints, the limits and the differences from Consul.""");
        CompatApiConfig protocol = CompatApiConfig.read(
                section, "Consul", 0, """
                The port of the Consul API. 0 means the node's HTTP port. Consul's default is 8500.""", "The namespace of the requests that name none, or that name `default`.");
        String bridge = section.text(BRIDGE, "", """
                The URL of a Consul agent to synchronize the catalog with, such as `https://:TOKEN@consul-1:8500`. The value must be the same
                on every node. Unless `kv.enabled` is set, requests for KV, sessions and events are
                [forwarded to Consul](consul-api.md#forwarding-to-consul). Read [Migration](../guides/migrate.md#from-consul) before you set
                this key.""");
        if (bridge.indexOf("://") != bridge.lastIndexOf("://")) {
            // All text before the last host would be sent to that host as the token.
            throw new ConfigException(BRIDGE, BRIDGE + " has several URLs (expected: one)");
        }
        return new ConsulConfig(
                protocol,
                Optional.of(bridge).filter(url -> !url.isEmpty()).map(url -> ServerUrl.parse(BRIDGE, url)),
                section.text(DATACENTER, "dc1", "The datacenter name in responses and in DNS names.")
                        .toLowerCase(Locale.ROOT),
                section.text(VERSION, DEFAULT_VERSION, """
                        The Consul version that the API reports, as three numbers. Some clients enable features based on this version. For
                        example, Nomad needs 1.8.0. The setting does not change what the API supports."""),
                section.text(SHARED_NODE_NAME, "", """
                        Puts all callers without an agent on one Consul node of this name, as if they all called one Consul agent. If it is
                        empty, each caller's IP address is a node. The value must be the same on every voter and read replica. See
                        [One shared node](consul-api.md#one-shared-node)."""));
    }

    /** Returns the address at which a node with this configuration serves the Consul API, or empty if the API is disabled. */
    public Optional<HostPort> findAddress(ClusterMember self) {
        if (!protocol.enabled()) {
            return Optional.empty();
        }
        return protocol.hasOwnPort()
                ? Optional.of(new HostPort(self.http().orElse(self.grpc()).host(), protocol.port()))
                : self.http();
    }
}
