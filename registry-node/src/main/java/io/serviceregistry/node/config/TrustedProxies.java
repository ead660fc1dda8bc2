package io.serviceregistry.node.config;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The proxies whose {@code X-Forwarded-For} header names the caller. Immutable; never resolves a host name. */
public final class TrustedProxies {
    public static final String KEY = "auth.trusted-proxies";
    public static final String HEADER = "x-forwarded-for";
    public static final TrustedProxies NONE = new TrustedProxies(List.of());

    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,44}");

    /** Some proxies, such as Azure's, append the port of the client. */
    private static final Pattern WITH_PORT = Pattern.compile("(?:\\[(.*)]|([0-9.]+))(?::[0-9]+)?");

    private record Network(InetAddress base, int prefixBits) {
        boolean contains(InetAddress address) {
            byte[] own = base.getAddress();
            byte[] other = address.getAddress();
            int hostBits = own.length * Byte.SIZE - prefixBits;
            return own.length == other.length
                    && new BigInteger(1, own).xor(new BigInteger(1, other)).bitLength() <= hostBits;
        }
    }

    private final List<Network> networks;

    private TrustedProxies(List<Network> networks) {
        this.networks = networks;
    }

    /**
     * Parses IP addresses and CIDR blocks.
     *
     * @throws ConfigException if an entry is neither
     */
    public static TrustedProxies parse(List<String> entries) {
        return new TrustedProxies(entries.stream().map(TrustedProxies::network).toList());
    }

    /**
     * Returns the address of the caller: the last hop that is not a trusted proxy. Each proxy appends the address of its own peer, so
     * everything to the left of that hop may be forged. If a proxy appends something other than an address, the proxy is the caller.
     *
     * @param peer the remote address of the connection
     * @param forwardedFor all values of the header, in order
     */
    public InetAddress caller(InetAddress peer, Iterable<String> forwardedFor) {
        if (!isTrusted(peer)) {
            return peer;
        }
        String[] hops = String.join(",", forwardedFor).split(",", -1);
        InetAddress caller = peer;
        for (int i = hops.length - 1; i >= 0 && isTrusted(caller); i--) {
            Optional<InetAddress> hop = findAddress(withoutPort(hops[i].strip()));
            if (hop.isEmpty()) {
                break;
            }
            caller = hop.get();
        }
        return caller;
    }

    private boolean isTrusted(InetAddress address) {
        for (Network network : networks) {
            if (network.contains(address)) {
                return true;
            }
        }
        return false;
    }

    private static Network network(String entry) {
        String[] parts = entry.split("/", 2);
        InetAddress base =
                findAddress(parts[0].replaceFirst("^\\[(.*)]$", "$1")).orElseThrow(() -> invalid(entry));
        int bits = base.getAddress().length * Byte.SIZE;
        if (parts.length == 1) {
            return new Network(base, bits);
        }
        if (!parts[1].matches("[0-9]{1,3}") || Integer.parseInt(parts[1]) > bits) {
            throw invalid(entry);
        }
        return new Network(base, Integer.parseInt(parts[1]));
    }

    private static ConfigException invalid(String entry) {
        return new ConfigException(KEY, entry, "IP addresses or CIDR blocks, such as 10.0.0.5 or fd00::/64");
    }

    private static String withoutPort(String hop) {
        Matcher parts = WITH_PORT.matcher(hop);
        if (!parts.matches()) {
            return hop;
        }
        return parts.group(1) == null ? parts.group(2) : parts.group(1);
    }

    private static Optional<InetAddress> findAddress(String text) {
        try {
            if (IPV4.matcher(text).matches()) {
                return Optional.of(InetAddress.getByName(text));
            }
            // In brackets, a malformed address fails without a DNS query.
            return IPV6.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName('[' + text + ']'))
                    : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof TrustedProxies proxies && networks.equals(proxies.networks);
    }

    @Override
    public int hashCode() {
        return networks.hashCode();
    }

    @Override
    public String toString() {
        return networks.toString();
    }
}
