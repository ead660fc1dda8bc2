package io.serviceregistry.cli.text;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The host of an endpoint in a form that proxies parse. The registry accepts more hosts than nginx and HAProxy do, and both reject a whole
 * file for one host that they cannot parse.
 *
 * @param text a host name, an IPv4 address, or an IPv6 address in the form of RFC 5952 without brackets
 */
public record ProxyConfigHost(String text, boolean isIp) {
    private static final int MAX_NAME = 253;
    private static final Pattern LABEL = Pattern.compile("[a-z0-9_][a-z0-9_-]{0,62}");
    /** Matches a numeric label. libc parses 127.1, 010.0.0.1 and 0x7f000001 as addresses, and other resolvers parse them differently. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]+|0x[0-9a-f]*");

    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    /** Matches an IPv6 address without a scope id. A scope id would name a network interface of another machine. */
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f:]*:([0-9a-f]*|" + IPV4 + ')');

    /** Normalises a lower-case host without a DNS lookup. Returns empty if a proxy cannot connect to it. */
    public static Optional<ProxyConfigHost> parse(String host) {
        if (IPV4.matcher(host).matches() || IPV6.matcher(host).matches()) {
            return Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(withoutDottedSuffix(host)))
                    .filter(ProxyConfigHost::isUnicast)
                    .map(address -> new ProxyConfigHost(NetUtil.toAddressString(address), true));
        }
        String name = host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
        List<String> labels = List.of(name.split("\\.", -1));
        boolean valid = name.length() <= MAX_NAME
                && labels.stream().allMatch(LABEL.asMatchPredicate())
                && !NUMBER.matcher(labels.get(labels.size() - 1)).matches();
        return valid ? Optional.of(new ProxyConfigHost(host, false)) : Optional.empty();
    }

    public String withPort(int port) {
        return (text.contains(":") ? '[' + text + ']' : text) + ':' + port;
    }

    /** Converts the IPv4 suffix of an IPv6 address to hex. Netty accepts one only after ::ffff:, but NAT64 addresses also have one. */
    private static String withoutDottedSuffix(String address) {
        int start = address.lastIndexOf(':') + 1;
        if (start == 0 || !address.contains(".")) {
            return address;
        }
        byte[] suffix = NetUtil.createByteArrayFromIpAddressString(address.substring(start));
        HexFormat hex = HexFormat.of();
        return address.substring(0, start) + hex.formatHex(suffix, 0, 2) + ':' + hex.formatHex(suffix, 2, 4);
    }

    /** Rejects wildcard, multicast and broadcast addresses. For 0.0.0.0, HAProxy would forward each request to itself. */
    private static boolean isUnicast(InetAddress address) {
        return !address.isAnyLocalAddress()
                && !address.isMulticastAddress()
                && !address.getHostAddress().equals("255.255.255.255");
    }
}
