package io.serviceregistry.node.config.value;

import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.internal.LastKnownHostResolver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A network address in the form {@code host:port}. An IPv6 host is written in brackets, with an optional zone, such as
 * {@code [fe80::1%eth0]:7401}.
 *
 * @param host the host name or IP address, without brackets
 */
public record HostPort(String host, int port) {
    public static final String SYNTAX = "host:port with a port of 1..65535, such as 10.0.0.7:7401 or [::1]:7401";

    /** Shared by the whole process, like the JVM's own DNS cache. */
    public static final LastKnownHostResolver HOSTS = new LastKnownHostResolver(InetAddress::getAllByName);

    private static final Pattern PATTERN =
            Pattern.compile("(?:\\[([0-9A-Fa-f:.]+(?:%[A-Za-z0-9._-]+)?)]|([A-Za-z0-9._-]+)):([0-9]{1,5})");

    /** Parses an address, or throws a {@link ConfigException} that names the configuration {@code key}. */
    public static HostPort parse(String key, String text) {
        Matcher form = PATTERN.matcher(text);
        if (!form.matches()) {
            throw new ConfigException(key, text, SYNTAX);
        }
        int port = Integer.parseInt(form.group(3));
        if (port < 1 || port > 65_535) {
            throw new ConfigException(key, text, SYNTAX);
        }
        return new HostPort(form.group(1) == null ? form.group(2) : form.group(1), port);
    }

    /** Returns true for {@code localhost} and for a loopback IP address. Resolves no host name. */
    public static boolean isLoopback(String host) {
        return host.equalsIgnoreCase("localhost")
                || CidrBlock.findAddress(host)
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent();
    }

    public HostPort withHost(String otherHost) {
        return new HostPort(otherHost, port);
    }

    /** Resolves the host with the system resolver, and falls back to the last successful result if that fails. Blocks. */
    public List<InetSocketAddress> resolve() throws UnknownHostException {
        return withPort(HOSTS.addresses(host));
    }

    /** Returns the last successfully resolved addresses, or an empty list if the host was never resolved. */
    public List<InetSocketAddress> lastResolved() {
        return withPort(HOSTS.last(host));
    }

    private List<InetSocketAddress> withPort(InetAddress[] addresses) {
        return Stream.of(addresses)
                .map(found -> new InetSocketAddress(found, port))
                .toList();
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ':' + port;
    }
}
