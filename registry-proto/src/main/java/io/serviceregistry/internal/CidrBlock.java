package io.serviceregistry.internal;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** A CIDR block, such as {@code 10.0.0.0/8}. An address without a prefix length matches only itself. */
public record CidrBlock(InetAddress base, int prefixBits) {
    /** The accepted syntax, for error messages. */
    public static final String SYNTAX = "IP addresses or CIDR blocks, such as 10.0.0.5 or fd00::/64";

    private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");
    private static final Pattern IPV6 = Pattern.compile("[0-9A-Fa-f]{0,4}:[0-9A-Fa-f:.]{1,44}");

    /** Parses a CIDR block or a single address, or returns empty if the text is neither. */
    public static Optional<CidrBlock> parse(String text) {
        String[] parts = text.split("/", 2);
        return findAddress(parts[0].replaceFirst("^\\[(.*)]$", "$1")).flatMap(base -> {
            int bits = base.getAddress().length * Byte.SIZE;
            if (parts.length == 1) {
                return Optional.of(new CidrBlock(base, bits));
            }
            return parts[1].matches("[0-9]{1,3}") && Integer.parseInt(parts[1]) <= bits
                    ? Optional.of(new CidrBlock(base, Integer.parseInt(parts[1])))
                    : Optional.empty();
        });
    }

    /** Parses an IP address, or returns empty if the text is not one. Never resolves a host name. */
    public static Optional<InetAddress> findAddress(String text) {
        try {
            if (IPV4.matcher(text).matches()) {
                return Optional.of(InetAddress.getByName(text));
            }
            // The brackets make a malformed address fail without a DNS query.
            return IPV6.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName('[' + text + ']'))
                    : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }

    public boolean contains(InetAddress address) {
        byte[] own = base.getAddress();
        byte[] other = address.getAddress();
        int hostBits = own.length * Byte.SIZE - prefixBits;
        return own.length == other.length
                && new BigInteger(1, own).xor(new BigInteger(1, other)).bitLength() <= hostBits;
    }
}
