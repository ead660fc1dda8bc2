package io.serviceregistry.node.config.cluster;

import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.ConfigKeys;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.Setting;
import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Settings that are specific to this node: the configuration section {@code node}.
 *
 * @param balancer the HTTP address of the load balancer in front of this node
 * @param replica the id and addresses of this node if it is a read replica
 */
public record LocalNodeConfig(
        String id,
        Path dataDir,
        String bindHost,
        String zone,
        Optional<HostPort> balancer,
        Optional<ClusterMember> replica) {
    public static final String ZONE = "node.zone";
    private static final String BALANCER = "node.balancer-address";

    private enum Kind {
        VOTER,
        REPLICA
    }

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
        section.required(
                "node.id",
                Setting.Type.TEXT,
                "The id of this node in `cluster.members`, or a unique name for a replica.");
        section.required("node.data-dir", Setting.Type.TEXT, """
                The directory of the Raft log and the snapshots: on a local disk, and used by this node only. There is no shell expansion:
                `~` and `$HOME` are rejected.""");
        Path dataDir = values.directory("node.data-dir");
        return new LocalNodeConfig(
                values.text("node.id"),
                dataDir,
                section.text(ConfigKeys.BIND_HOST, "", """
                        The host to listen on. If empty, the node listens on the hosts of its addresses in `cluster.members`. Use `0.0.0.0`
                        for all interfaces, as in a container. A `peer` or `raft` address on loopback stays there."""),
                section.text(ZONE, "", """
                        The availability zone, such as eu-1a. If a health check fails on this node, the node asks a second node to confirm
                        the failure, and prefers a node in another zone."""),
                readBalancer(section),
                readReplica(section, values.text("node.id")));
    }

    /** Returns the key of one of a replica's addresses. */
    public static String addressKey(String portName) {
        return "node." + portName + "-address";
    }

    private static Optional<HostPort> readBalancer(SettingsSection section) {
        String text = section.text(BALANCER, "", """
                The `host:port` of the HTTP API on a load balancer that uses only ready nodes, such as a Kubernetes Service. If set, a node
                without a leader [keeps its clients](../operations/load-balancer.md) while that address rejects new ones.""");
        return text.isEmpty() ? Optional.empty() : Optional.of(HostPort.parse(BALANCER, text));
    }

    private static Optional<ClusterMember> readReplica(SettingsSection section, String id) {
        Kind role = section.choice(
                "node.role", Kind.VOTER, "A [replica](../operations/replicas.md) serves clients, but does not vote.");
        SortedMap<PortType, HostPort> addresses = new TreeMap<>();
        for (PortType port : List.of(PortType.GRPC, PortType.HTTP)) {
            String key = addressKey(port.key());
            String text = section.text(
                    key,
                    "",
                    "The `host:port` of a replica's " + (port == PortType.GRPC ? "gRPC API." : "HTTP APIs, if any."));
            if (!text.isEmpty() && role == Kind.VOTER) {
                throw new ConfigException(
                        key, key + " needs node.role: replica; a voter has its addresses in cluster.members");
            }
            if (!text.isEmpty()) {
                addresses.put(port, HostPort.parse(key, text));
            } else if (role == Kind.REPLICA && port.isRequired()) {
                throw TypedConfigReader.missing(key);
            }
        }
        if (role == Kind.VOTER) {
            return Optional.empty();
        }
        if (!ClusterConfig.isValidId(id)) {
            throw new ConfigException("node.id", id, ClusterConfig.ID_RULE);
        }
        return Optional.of(new ClusterMember(ReplicaId.of(id), new NodeAddresses(addresses)));
    }
}
