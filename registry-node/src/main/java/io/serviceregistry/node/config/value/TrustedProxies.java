package io.serviceregistry.node.config.value;

import io.serviceregistry.internal.CidrBlock;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The proxies whose {@code X-Forwarded-For} header is trusted to identify the caller. Immutable; never resolves a host name. */
public record TrustedProxies(List<CidrBlock> networks) {
    public static final String KEY = "auth.trusted-proxies";
    public static final String HEADER = "x-forwarded-for";
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    /** Some proxies, such as Azure's, append the port of the client. */
    private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.*)]|([0-9.]+))(?::[0-9]+)?");

    /** Parses IP addresses and CIDR blocks, and throws {@link ConfigException} if an entry is neither. */
    public static TrustedProxies parse(List<String> entries) {
        return new TrustedProxies(parseNetworks(KEY, entries));
    }

    static List<CidrBlock> parseNetworks(String key, List<String> entries) {
        return entries.stream()
                .map(entry ->
                        CidrBlock.parse(entry).orElseThrow(() -> new ConfigException(key, entry, CidrBlock.SYNTAX)))
                .toList();
    }

    /**
     * Returns the address of the caller: the last hop that is not a trusted proxy. Each proxy appends the address of its own peer, so
     * everything to the left of that hop may be forged. If a proxy appends something other than an address, the proxy is the caller.
     *
     * @param peer the client of the connection, which is not the TCP load balancer if that has sent a PROXY protocol header
     * @param forwardedFor all values of the header, in order
     */
    public InetAddress caller(InetAddress peer, Iterable<String> forwardedFor) {
        if (!isTrusted(peer)) {
            return peer;
        }
        String[] hops = String.join(",", forwardedFor).split(",", -1);
        InetAddress caller = peer;
        for (int i = hops.length - 1; i >= 0 && isTrusted(caller); i--) {
            if (hops[i].isBlank()) {
                continue; // RFC 9110 requires recipients to ignore empty list elements.
            }
            Optional<InetAddress> hop = CidrBlock.findAddress(withoutPort(hops[i].strip()));
            if (hop.isEmpty()) {
                break;
            }
            caller = hop.get();
        }
        return caller;
    }

    private boolean isTrusted(InetAddress address) {
        for (CidrBlock network : networks) {
            if (network.contains(address)) {
                return true;
            }
        }
        return false;
    }

    private static String withoutPort(String hop) {
        Matcher parts = WITH_PORT.matcher(hop);
        if (!parts.matches()) {
            return hop;
        }
        return parts.group(1) == null ? parts.group(2) : parts.group(1);
    }
}
