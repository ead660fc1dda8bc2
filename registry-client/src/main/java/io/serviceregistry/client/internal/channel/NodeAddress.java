package io.serviceregistry.client.internal.channel;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a node takes calls: {@code host:port}, an IPv6 address in brackets, with its zone where it has one, such as
 * {@code [fe80::1%eth0]:7401}.
 *
 * <p>{@link java.net.URI}, by which gRPC reads addresses, would not do: it knows no host in {@code registry_n1:7401}, as container
 * runtimes name them.
 *
 * @param host without brackets
 */
public record NodeAddress(String host, int port) {

    private static final Pattern FORM =
            Pattern.compile("(?:\\[([0-9a-fA-F:.]+(?:%[^\\s:/\\[\\]]+)?)]|([^\\s:/]+)):(\\d{1,5})");

    /**
     * Reads an address.
     *
     * @throws IllegalArgumentException when it is none
     */
    public static NodeAddress of(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            String hint =
                    text.matches("[0-9a-fA-F]*:[0-9a-fA-F]*:.*") ? "; IPv6 goes in brackets, as in [::1]:7401" : "";
            throw new IllegalArgumentException("address: " + text + " (expected: host:port)" + hint);
        }
        return new NodeAddress(form.group(1) == null ? form.group(2) : form.group(1), Integer.parseInt(form.group(3)));
    }

    /** As a request names it: a zone means something on this machine alone, so it stays here (RFC 6874, section 4). */
    String authority() {
        return new NodeAddress(hostWithoutZone(), port).toString();
    }

    /** As a certificate names it: without a zone, and without the dot that ends an absolute name. */
    String certifiedHost() {
        return hostWithoutZone().replaceFirst("\\.$", "");
    }

    /** Whether it names this machine's loopback, without a look-up. */
    boolean isLoopback() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(hostWithoutZone());
        return literal == null ? certifiedHost().equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    private String hostWithoutZone() {
        int zone = host.indexOf('%');
        return zone < 0 ? host : host.substring(0, zone);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : '[' + host + ']') + ':' + port;
    }
}
