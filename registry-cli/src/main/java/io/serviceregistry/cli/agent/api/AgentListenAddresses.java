package io.serviceregistry.cli.agent.api;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** The addresses on which an API of the agent listens, and the names by which callers may reach it. Always includes 127.0.0.1. */
public final class AgentListenAddresses {
    /** Some clients send {@code consul} whatever they connect to. Public DNS cannot serve that name. */
    private static final List<String> LOOPBACK_NAMES = List.of("localhost", "127.0.0.1", "[::1]", "consul");

    /** The usual names of the agent in a container. Public DNS cannot serve them, so they are of no use for DNS rebinding. */
    private static final List<String> CONTAINER_NAMES = List.of("host.docker.internal", "host.containers.internal");

    private final Set<InetAddress> addresses = new LinkedHashSet<>(List.of(NetUtil.LOCALHOST4));
    private final Set<String> names = new HashSet<>(LOOPBACK_NAMES);

    /** Parses the IP addresses of {@code option} and the names of {@code --allow-host}, or throws {@link IllegalArgumentException}. */
    public AgentListenAddresses(String option, List<String> additional, List<String> allowedHosts) {
        for (String text : additional) {
            InetAddress address = NetUtil.createInetAddressFromIpAddressString(text.strip());
            if (address == null) {
                throw new IllegalArgumentException(
                        option + " '" + text + "' (expected: an IP address without a port, such as 172.17.0.1)");
            }
            addresses.add(address);
        }
        for (String host : allowedHosts) {
            String name = normalize(host);
            if (!name.matches("[\\w.-]+")) {
                throw new IllegalArgumentException("--allow-host '" + host + "' (expected: a host name)");
            }
            names.add(name);
        }
    }

    /** Returns true if containers or other hosts may be able to connect. */
    public boolean isBeyondLoopback() {
        return !addresses.stream().allMatch(InetAddress::isLoopbackAddress);
    }

    /** Binds one port on all addresses, or a free port if it is 0. Returns the URLs for the log. */
    String bind(ServerBootstrap server, int port) throws IOException {
        // A wildcard address includes the others, and cannot be bound beside them.
        List<InetAddress> needed = addresses.stream()
                .filter(InetAddress::isAnyLocalAddress)
                .findFirst()
                .map(List::of)
                .orElseGet(() -> List.copyOf(addresses));
        List<String> urls = new ArrayList<>();
        int boundPort = port;
        for (InetAddress address : needed) {
            String host = NetUtil.toAddressString(address);
            ChannelFuture bound = server.bind(address, boundPort).awaitUninterruptibly();
            if (!bound.isSuccess()) {
                throw new IOException(bound.cause().getMessage() + " on " + host, bound.cause());
            }
            boundPort = ((InetSocketAddress) bound.channel().localAddress()).getPort();
            urls.add("http://" + NetUtil.toSocketAddressString(host, boundPort));
        }
        return String.join(", ", urls);
    }

    /** Returns true if a {@code Host} header names this API. With further addresses any IP address does, as a port may be mapped. */
    boolean isOwnHost(String header) {
        String host = normalize(header);
        return names.contains(host)
                || (addresses.size() > 1
                        && (CONTAINER_NAMES.contains(host)
                                || NetUtil.isValidIpV4Address(host)
                                || NetUtil.isValidIpV6Address(host)));
    }

    private static String normalize(String host) {
        return host.strip().toLowerCase(Locale.ROOT).replaceFirst(":[0-9]+$", "");
    }
}
