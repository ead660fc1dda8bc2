package io.serviceregistry.node.config.section;

import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Settings for forwarding DNS queries for names outside the served domains.
 *
 * @param recursors the upstream resolvers; empty to disable forwarding
 * @param clients the networks whose queries for such names are forwarded
 */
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

    static DnsRecursionConfig read(TypedConfigReader values) {
        return new DnsRecursionConfig(
                values.list(RECURSORS).stream()
                        .map(DnsRecursionConfig::recursor)
                        .toList(),
                values.list(CLIENTS).stream()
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
