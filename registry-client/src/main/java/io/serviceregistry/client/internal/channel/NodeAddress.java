package io.serviceregistry.client.internal.channel;

import io.netty.util.NetUtil;
import io.serviceregistry.internal.HostNameResolver;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's gRPC address, {@code host:port}. An IPv6 address is in brackets and may have a zone id: {@code [fe80::1%eth0]:7401}.
 *
 * <p>{@link java.net.URI}, which gRPC uses to parse addresses, is not suitable: it rejects container host names such as
 * {@code registry_n1:7401}.
 *
 * @param host the host, without brackets
 */
public record NodeAddress(String host, int port) {

    private static final Pattern FORM =
            Pattern.compile("(?:\\[([0-9a-fA-F:.]+(?:%[^\\s:/\\[\\]]+)?)]|([^\\s:/]+)):(\\d{1,5})");

    /**
     * Parses an address.
     *
     * @throws IllegalArgumentException if the text is not {@code host:port}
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

    /** Returns the HTTP/2 authority. It omits the IPv6 zone id, which is meaningful only locally (RFC 6874, section 4). */
    String authority() {
        return new NodeAddress(hostWithoutZone(), port).toString();
    }

    HostNameResolver.Destination destination() {
        return new HostNameResolver.Destination(host, port, authority(), true);
    }

    /** Returns the host as it appears in a certificate: without an IPv6 zone id or a trailing dot. */
    String tlsHost() {
        return hostWithoutZone().replaceFirst("\\.$", "");
    }

    /** Returns true if the host is localhost or a loopback address. Performs no DNS lookup. */
    boolean isLoopback() {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(hostWithoutZone());
        return literal == null ? tlsHost().equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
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
