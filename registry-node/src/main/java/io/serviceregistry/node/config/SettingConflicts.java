package io.serviceregistry.node.config;

import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.LocalNodeConfig;
import io.serviceregistry.node.config.section.CompatApiConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.ServerUrl;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Finds settings that are valid alone, but contradict each other. They are warnings, because earlier releases start with them. Performs no
 * I/O, so it resolves no host name.
 */
final class SettingConflicts {

    private final NodeConfig config;
    private final List<String> warnings = new ArrayList<>();

    private SettingConflicts(NodeConfig config) {
        this.config = config;
    }

    static List<String> warnings(NodeConfig config) {
        SettingConflicts found = new SettingConflicts(config);
        found.checkAdvertisedAddresses();
        found.checkApiPorts();
        found.checkUpstreams();
        found.checkLimits();
        return found.warnings;
    }

    private void checkAdvertisedAddresses() {
        config.self().addresses().byPort().forEach((port, address) -> {
            if (CidrBlock.findAddress(address.host())
                    .filter(InetAddress::isAnyLocalAddress)
                    .isPresent()) {
                warnings.add((config.node().replica().isPresent()
                                ? LocalNodeConfig.addressKey(port.key())
                                : "cluster.members")
                        + ": other machines cannot connect to the " + port.key() + " address " + address
                        + " (write this machine's address, and set node.bind-host to listen on all interfaces)");
            }
        });
        List<String> hosts = config.cluster().members().stream()
                .flatMap(member -> Stream.of(member.peer().host(), member.raft().host()))
                .toList();
        if (config.cluster().members().size() > 1
                && hosts.stream().anyMatch(HostPort::isLoopback)
                && hosts.stream().anyMatch(SettingConflicts::isRoutable)) {
            warnings.add(
                    "cluster.members: only some peer and raft addresses are loopback addresses, which members on other machines cannot reach");
        }
        if (HostPort.isLoopback(config.node().bindHost())
                && config.self().addresses().byPort().values().stream()
                        .anyMatch(address -> isRoutable(address.host()))) {
            warnings.add(
                    "node.bind-host is a loopback address, so the node does not listen on its addresses in cluster.members");
        }
    }

    private void checkApiPorts() {
        for (CompatApiConfig api : config.compatApis()) {
            for (ClusterMember member : config.cluster().members()) {
                if (api.enabled()
                        && !member.equals(config.self())
                        && member.addresses().byPort().containsValue(addressOf(api))) {
                    warnings.add(
                            api.portKey() + ": " + addressOf(api) + " is also an address of the member " + member.id());
                }
            }
        }
    }

    private void checkUpstreams() {
        checkNotSelf(
                "consul.bridge",
                config.consul().protocol(),
                config.consul().bridge().stream().map(ServerUrl::address));
        checkNotSelf(
                "eureka.peers",
                config.eureka().protocol(),
                config.eureka().peers().stream().map(ServerUrl::address));
        checkNotSelf(
                "dns.recursors",
                config.dns().protocol(),
                config.dns().recursion().recursors().stream()
                        .map(server -> new HostPort(server.getAddress().getHostAddress(), server.getPort())));
    }

    private void checkNotSelf(String key, CompatApiConfig api, Stream<HostPort> upstreams) {
        HostPort own = addressOf(api);
        boolean onAllInterfaces = CidrBlock.findAddress(config.bind(own).host())
                .filter(InetAddress::isAnyLocalAddress)
                .isPresent();
        if (api.enabled()
                && upstreams.anyMatch(upstream -> upstream.port() == own.port()
                        && (canonical(upstream.host()).equals(canonical(own.host()))
                                || (onAllInterfaces && HostPort.isLoopback(upstream.host()))))) {
            warnings.add(key + " names this node's own address " + own + " (expected: another server)");
        }
    }

    private void checkLimits() {
        if (config.kv().enabled()
                && config.kv().maxValueBytes() > config.limits().maxRequestBytes()) {
            warnings.add("kv.max-value-size exceeds limits.max-request-size, so the largest values cannot be written");
        }
        Duration staleness = config.xds().maxStaleness();
        if (config.xds().enabled()
                && !staleness.isZero()
                && staleness.compareTo(config.raft().electionTimeoutMax()) < 0) {
            warnings.add(
                    "xds.max-staleness is below raft.election-timeout-max, so an election may close all xDS streams");
        }
    }

    private HostPort addressOf(CompatApiConfig api) {
        HostPort main = config.self().http().orElse(config.self().grpc());
        return api.hasOwnPort() ? new HostPort(main.host(), api.port()) : main;
    }

    private static String canonical(String host) {
        return host.equalsIgnoreCase("localhost")
                ? "127.0.0.1"
                : CidrBlock.findAddress(host).map(InetAddress::getHostAddress).orElse(host.toLowerCase(Locale.ROOT));
    }

    private static boolean isRoutable(String host) {
        return CidrBlock.findAddress(host)
                .filter(address -> !address.isLoopbackAddress() && !address.isAnyLocalAddress())
                .isPresent();
    }
}
