package io.serviceregistry.node.health;

import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.section.CompatApiConfig;
import io.serviceregistry.node.config.section.HealthCheckConfig;
import io.serviceregistry.node.config.section.HealthCheckConfig.RestrictedTarget;
import io.serviceregistry.node.config.value.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Blocks probes to loopback, link-local and node addresses unless {@code checks.allow} permits them. This prevents server-side request
 * forgery by clients that may register instances. Thread-safe.
 */
public final class ProbeAddressFilter implements AddressFilter {
    /** Cloud metadata addresses outside the link-local ranges, which serve credentials: Alibaba, Azure, and AWS and Google over IPv6. */
    private static final Set<String> METADATA_ADDRESSES = Set.of(
            "100.100.100.200",
            "168.63.129.16",
            "fd00:ec2:0:0:0:0:0:254",
            "fd00:ec2:0:0:0:0:0:23",
            "fd20:ce:0:0:0:0:0:254");

    /** The 96-bit prefixes of IPv6 addresses that embed an IPv4 address: IPv4-mapped (RFC 4291) and NAT64 (RFC 6052). */
    private static final Set<String> IPV4_PREFIXES = Set.of("00000000000000000000ffff", "0064ff9b0000000000000000");

    private static final int PREFIX_BYTES = 12;

    private final Set<RestrictedTarget> allowed;
    private final ClusterTopology cluster;
    private final Supplier<List<HostPort>> replicas;
    private final List<Integer> protocolPorts;
    private final Map<String, Set<String>> machines = new ConcurrentHashMap<>();

    /** Creates the filter. Assumes that the optional protocols use the same ports on all nodes. */
    ProbeAddressFilter(NodeConfig config, ClusterTopology cluster, Supplier<List<HostPort>> replicas) {
        this.allowed = config.checks().allowed();
        this.cluster = cluster;
        this.replicas = replicas;
        this.protocolPorts = config.compatApis().stream()
                .filter(CompatApiConfig::enabled)
                .map(CompatApiConfig::port)
                .toList();
    }

    @Override
    public Optional<String> findRejection(InetSocketAddress target) {
        InetAddress address = normalize(target.getAddress());
        return Stream.of(RestrictedTarget.values())
                .filter(needed -> !allowed.contains(needed))
                .filter(needed -> switch (needed) {
                    case LOOPBACK -> isLoopback(address);
                    case LINK_LOCAL ->
                        address.isLinkLocalAddress() || METADATA_ADDRESSES.contains(address.getHostAddress());
                    case NODES -> isNodePort(target.getPort()) && isNodeHost(address);
                })
                .findFirst()
                .map(needed -> "not probed: the address needs " + needed.configValue() + " in "
                        + HealthCheckConfig.ALLOW + " of the nodes");
    }

    /** Records all IP addresses of a node's host. The node may listen on all of them, while the member list contains only some. */
    void updateAddresses(String nodeId, Set<String> addresses) {
        machines.put(nodeId, addresses);
        machines.keySet().removeIf(id -> cluster.find(id).isEmpty());
    }

    /** Returns the IP addresses of this host, in the format that {@link #updateAddresses} expects. */
    public static Set<String> localAddresses() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(address -> normalize(address).getHostAddress())
                    .collect(Collectors.toUnmodifiableSet());
        } catch (SocketException e) {
            return Set.of(); // hidden in some sandboxes; the member list still applies
        }
    }

    private boolean isNodePort(int port) {
        return protocolPorts.contains(port) || memberAddresses().anyMatch(known -> known.port() == port);
    }

    private boolean isNodeHost(InetAddress address) {
        String text = address.getHostAddress();
        return isLoopback(address)
                || machines.values().stream().anyMatch(machine -> machine.contains(text))
                || memberAddresses()
                        .anyMatch(known -> known.host().equals(text)
                                || known.lastResolved().contains(new InetSocketAddress(address, known.port())));
    }

    private Stream<HostPort> memberAddresses() {
        return Stream.concat(
                cluster.members().stream().flatMap(member -> member.addresses().byPort().values().stream()),
                replicas.get().stream());
    }

    /** Returns true for loopback addresses, and for 0.0.0.0 and ::, which also connect to this host. */
    private static boolean isLoopback(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    /** Strips the host name and scope from an address, and unwraps an IPv4 address that is embedded in IPv6. */
    private static InetAddress normalize(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean wrapped = bytes.length > PREFIX_BYTES
                && IPV4_PREFIXES.contains(HexFormat.of().formatHex(bytes, 0, PREFIX_BYTES));
        try {
            return InetAddress.getByAddress(wrapped ? Arrays.copyOfRange(bytes, PREFIX_BYTES, bytes.length) : bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }
}
