package io.serviceregistry.node.config.section;

import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.SettingsSection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/** Settings for forwarding DNS queries for names outside the served domains. */
public record DnsRecursionConfig(List<InetSocketAddress> recursors, List<CidrBlock> clients) {
    static final String RECURSORS = "dns.recursors";
    static final String CLIENTS = "dns.recursion-clients";

    /** The number of upstream resolvers is limited because a query may try each in turn. */
    private static final int MAX_RECURSORS = 8;

    private static final int DNS_PORT = 53;

    public DnsRecursionConfig {
        recursors = List.copyOf(recursors);
        clients = List.copyOf(clients);
        if (recursors.size() > MAX_RECURSORS) {
            throw new ConfigException(RECURSORS, recursors.size(), "at most " + MAX_RECURSORS + " addresses");
        }
    }

    static DnsRecursionConfig read(SettingsSection section) {
        List<String> recursors = section.list(RECURSORS, "", """
                Up to 8 upstream resolvers, as IP or IP:PORT, for the host names of instances. If your clients query through dnsmasq, they
                can resolve instances that have a host name only if this key is set.""");
        List<String> clients = section.list(CLIENTS, "127.0.0.0/8, ::1", """
                The networks whose queries for other domains are forwarded to the recursors. Other callers get REFUSED for those domains. An
                empty value means this default.""");
        return new DnsRecursionConfig(
                recursors.stream().map(DnsRecursionConfig::recursor).toList(),
                clients.stream()
                        .map(text -> CidrBlock.parse(text)
                                .orElseThrow(() -> new ConfigException(CLIENTS, text, CidrBlock.SYNTAX)))
                        .toList());
    }

    /** Returns true if this caller may use the node as a resolver for other domains. */
    public boolean forwardsFor(InetAddress caller) {
        return !recursors.isEmpty() && clients.stream().anyMatch(network -> network.contains(caller));
    }

    /** Parses the address of an upstream resolver. A host name is rejected, because resolving it could depend on this node. */
    private static InetSocketAddress recursor(String text) {
        HostPort address = text.matches("([^:]*|\\[.*]):[^:]*")
                ? HostPort.parse(RECURSORS, text)
                : new HostPort(text.replaceFirst("^\\[(.*)]$", "$1"), DNS_PORT);
        return CidrBlock.findAddress(address.host())
                .map(host -> new InetSocketAddress(host, address.port()))
                .orElseThrow(() -> new ConfigException(
                        RECURSORS, text, "an IP address with an optional port, such as 10.0.0.2 or [fd00::2]:5353"));
    }
}
