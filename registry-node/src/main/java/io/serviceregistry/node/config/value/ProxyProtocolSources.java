package io.serviceregistry.node.config.value;

import io.serviceregistry.internal.CidrBlock;
import java.net.InetAddress;
import java.util.List;

/** The TCP load balancers whose PROXY protocol header is trusted to identify the caller. Immutable; never resolves a host name. */
public record ProxyProtocolSources(List<CidrBlock> networks) {
    public static final String KEY = "auth.proxy-protocol-sources";
    public static final ProxyProtocolSources NONE = new ProxyProtocolSources(List.of());

    /** Parses IP addresses and CIDR blocks, and throws {@link ConfigException} if an entry is neither. */
    public static ProxyProtocolSources parse(List<String> entries) {
        return new ProxyProtocolSources(TrustedProxies.parseNetworks(KEY, entries));
    }

    public boolean contains(InetAddress address) {
        return networks.stream().anyMatch(network -> network.contains(address));
    }
}
