package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.ServerUrl;
import java.util.Locale;
import java.util.Optional;

/**
 * Settings of the Consul API: the configuration section {@code consul}.
 *
 * @param bridge the Consul agent with which the catalog is synchronized
 * @param datacenter the datacenter name, in lower case; also used as a label in DNS names
 * @param version the Consul version that the API reports; clients enable features based on it
 */
public record ConsulConfig(CompatApiConfig protocol, Optional<ServerUrl> bridge, String datacenter, String version) {
    public static final String BRIDGE = "consul.bridge";
    public static final String DATACENTER = "consul.datacenter";
    public static final String VERSION = "consul.version";

    /** The oldest version on which Nomad places jobs that have Consul services. */
    public static final String DEFAULT_VERSION = "1.8.0";

    public ConsulConfig {
        if (!datacenter.matches(DnsConfig.LABEL)) {
            throw new ConfigException(DATACENTER, datacenter, "1 to 63 of a-z 0-9 _ -");
        }
        if (!version.matches("[0-9]{1,4}(\\.[0-9]{1,4}){2}")) {
            throw new ConfigException(VERSION, version, "three numbers, such as " + DEFAULT_VERSION);
        }
    }

    public static ConsulConfig read(TypedConfigReader values) {
        return new ConsulConfig(
                CompatApiConfig.read("consul", values),
                Optional.of(values.text(BRIDGE)).filter(url -> !url.isEmpty()).map(url -> ServerUrl.parse(BRIDGE, url)),
                values.text(DATACENTER).toLowerCase(Locale.ROOT),
                values.text(VERSION));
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
