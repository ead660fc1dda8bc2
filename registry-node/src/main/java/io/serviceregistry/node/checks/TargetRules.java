package io.serviceregistry.node.checks;

import io.serviceregistry.checks.AddressRule;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.ChecksConfig;
import io.serviceregistry.node.config.ChecksConfig.Allowance;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.DoorConfig;
import io.serviceregistry.node.config.NodeConfig;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Blocks probes to loopback, link-local and node addresses unless {@code checks.allow} permits them. This prevents server-side request
 * forgery by clients that may register instances. Thread-safe.
 */
final class TargetRules implements AddressRule {
    /** Cloud metadata addresses outside the link-local ranges, which serve credentials: Alibaba, Azure, and AWS and Google over IPv6. */
    private static final Set<String> METADATA = Set.of(
            "100.100.100.200",
            "168.63.129.16",
            "fd00:ec2:0:0:0:0:0:254",
            "fd00:ec2:0:0:0:0:0:23",
            "fd20:ce:0:0:0:0:0:254");

    /** The 96-bit prefixes of IPv6 addresses that embed an IPv4 address: IPv4-mapped (RFC 4291) and NAT64 (RFC 6052). */
    private static final Set<String> WRAPPERS = Set.of("00000000000000000000ffff", "0064ff9b0000000000000000");

    private static final int WRAPPER_BYTES = 12;

    private final Set<Allowance> allowed;
    private final Cluster cluster;
    private final List<Integer> doorPorts;
    private final Map<String, Set<String>> machines = new ConcurrentHashMap<>();

    /** Creates the filter. Assumes that the Eureka, Consul and DNS APIs use the same ports on all nodes. */
    TargetRules(NodeConfig config, Cluster cluster) {
        this.allowed = config.checks().allowed();
        this.cluster = cluster;
        this.doorPorts = Stream.of(
                        config.eureka().door(),
                        config.consul().door(),
                        config.dns().door())
                .filter(DoorConfig::enabled)
                .map(DoorConfig::port)
                .toList();
    }

    @Override
    public Optional<String> findRefusal(InetSocketAddress target) {
        InetAddress address = plain(target.getAddress());
        return Stream.of(Allowance.values())
                .filter(needed -> !allowed.contains(needed))
                .filter(needed -> switch (needed) {
                    case LOOPBACK -> isLoopback(address);
                    case LINK_LOCAL -> address.isLinkLocalAddress() || METADATA.contains(address.getHostAddress());
                    case NODES -> isPortOfANode(target.getPort()) && isMachineOfANode(address);
                })
                .findFirst()
                .map(needed -> "not probed: the address needs " + needed.word() + " in " + ChecksConfig.ALLOW
                        + " of the nodes");
    }

    /** Records all IP addresses of a node's host. The node may listen on all of them, while the member list contains only some. */
    void learn(String nodeId, Set<String> addresses) {
        machines.put(nodeId, addresses);
        machines.keySet().removeIf(id -> cluster.find(id).isEmpty());
    }

    /** Returns the IP addresses of this host, in the format that {@link #learn} expects. */
    static Set<String> addressesOfThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(address -> plain(address).getHostAddress())
                    .collect(Collectors.toUnmodifiableSet());
        } catch (SocketException e) {
            return Set.of(); // hidden in some sandboxes; the member list still applies
        }
    }

    private boolean isPortOfANode(int port) {
        return doorPorts.contains(port) || ofMembers().anyMatch(known -> known.port() == port);
    }

    private boolean isMachineOfANode(InetAddress address) {
        String text = address.getHostAddress();
        return isLoopback(address)
                || machines.values().stream().anyMatch(machine -> machine.contains(text))
                || ofMembers()
                        .anyMatch(known -> known.host().equals(text)
                                || known.lastFound().contains(new InetSocketAddress(address, known.port())));
    }

    private Stream<Address> ofMembers() {
        return cluster.members().stream().flatMap(member -> member.addresses().byPort().values().stream());
    }

    /** Returns true for loopback addresses, and for 0.0.0.0 and ::, which also connect to this host. */
    private static boolean isLoopback(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    /** Strips the host name and scope from an address, and unwraps an IPv4 address that is embedded in IPv6. */
    private static InetAddress plain(InetAddress address) {
        byte[] bytes = address.getAddress();
        boolean wrapped =
                bytes.length > WRAPPER_BYTES && WRAPPERS.contains(HexFormat.of().formatHex(bytes, 0, WRAPPER_BYTES));
        try {
            return InetAddress.getByAddress(wrapped ? Arrays.copyOfRange(bytes, WRAPPER_BYTES, bytes.length) : bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an address has 4 or 16 bytes", e);
        }
    }
}
