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
 * Where a node does not probe unless {@code checks.allow} says so: whoever may register an instance must not send requests to what
 * only nodes can reach. Thread-safe.
 */
final class TargetRules implements AddressRule {
    /** Where clouds serve credentials outside the link-local ranges: Alibaba, Azure, and AWS and Google by IPv6. */
    private static final Set<String> METADATA = Set.of(
            "100.100.100.200",
            "168.63.129.16",
            "fd00:ec2:0:0:0:0:0:254",
            "fd00:ec2:0:0:0:0:0:23",
            "fd20:ce:0:0:0:0:0:254");

    /** The first 96 bits of IPv6 addresses that stand for an IPv4 address: mapped (RFC 4291), and NAT64 (RFC 6052). */
    private static final Set<String> WRAPPERS = Set.of("00000000000000000000ffff", "0064ff9b0000000000000000");

    private static final int WRAPPER_BYTES = 12;

    private final Set<Allowance> allowed;
    private final Cluster cluster;
    private final List<Integer> doorPorts;
    private final Map<String, Set<String>> machines = new ConcurrentHashMap<>();

    /** The doors of other protocols are taken to have the same ports on all nodes. */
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

    /** A node may listen at all addresses of its machine, and the list of members names only some. */
    void learn(String nodeId, Set<String> addresses) {
        machines.put(nodeId, addresses);
        machines.keySet().removeIf(id -> cluster.find(id).isEmpty());
    }

    /** As {@link #learn} takes them. */
    static Set<String> addressesOfThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(address -> plain(address).getHostAddress())
                    .collect(Collectors.toUnmodifiableSet());
        } catch (SocketException e) {
            return Set.of(); // a sandbox may hide them; those of the list of members are left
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

    /** A connection to 0.0.0.0 or :: goes to this machine too. */
    private static boolean isLoopback(InetAddress address) {
        return address.isLoopbackAddress() || address.isAnyLocalAddress();
    }

    /** Without name and scope, and as IPv4 if it stands for such an address. */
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
