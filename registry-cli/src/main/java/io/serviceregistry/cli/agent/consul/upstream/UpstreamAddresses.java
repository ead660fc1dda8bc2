package io.serviceregistry.cli.agent.consul.upstream;

import io.serviceregistry.internal.LastKnownHostResolver;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves and compares addresses of the form {@code host:port}. Blocks. */
final class UpstreamAddresses {
    static final int MAX_PORT = 65_535;

    private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]]+)]|([^:/\\s]+)):([0-9]{1,5})");

    private final LastKnownHostResolver resolver;

    UpstreamAddresses(LastKnownHostResolver resolver) {
        this.resolver = resolver;
    }

    static boolean isValid(String text) {
        Matcher address = ADDRESS.matcher(text);
        return address.matches() && Integer.parseInt(address.group(3)) <= MAX_PORT;
    }

    static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    static String withPort(String address, int port) {
        return address.substring(0, address.lastIndexOf(':') + 1) + port;
    }

    /** Returns a node for each IP address of the host, or none if the address is invalid or cannot be resolved. */
    List<UpstreamNode> resolve(String address) {
        if (!isValid(address)) {
            return List.of();
        }
        String host = hostOf(address);
        try {
            return Stream.of(resolver.addresses(host))
                    .map(each -> new UpstreamNode(host, new InetSocketAddress(each, portOf(address))))
                    .toList();
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    /** Returns true if a configured address is another spelling of a node's own, such as {@code localhost} on that node's host. */
    boolean isSame(String configured, String advertised) {
        return isValid(configured)
                && isValid(advertised)
                && portOf(configured) == portOf(advertised)
                && resolver.isSameHost(hostOf(configured), hostOf(advertised));
    }

    private static String hostOf(String address) {
        return address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", "");
    }
}
