package io.serviceregistry.spring;

import io.serviceregistry.client.grpc.EndpointUri;
import io.serviceregistry.internal.CidrBlock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * Chooses the address at which other machines reach this one. Of the addresses that {@code spring.cloud.inetutils} allows, it prefers the one
 * that routes to the registry, and otherwise takes the first IPv4 address that is not on a container bridge.
 *
 * <p>The choice is cached, because it is part of the default instance id. Thread-safe.
 */
final class MachineAddress {
    private static final Logger LOG = LoggerFactory.getLogger(MachineAddress.class);
    private static final String PREFIX = "spring.cloud.inetutils.";

    /** The bridges of Docker, Podman, libvirt and LXC, which have the same address on every host. */
    private static final String HOST_ONLY_BRIDGES = "(docker|podman|cni-podman|virbr|lx[cd]br).*|br-[0-9a-f]{12}";

    /** An address of the named network interface. */
    record Assigned(String device, InetAddress address) {}

    private final List<String> registry;
    private final List<String> preferredNetworks;
    private final List<String> ignoredInterfaces;
    private final boolean onlySiteLocal;
    private @Nullable InetAddress chosen;

    MachineAddress(List<String> registry, Environment environment) {
        Binder binder = Binder.get(environment);
        this.registry = registry;
        this.preferredNetworks = binder.bind(PREFIX + "preferred-networks", Bindable.listOf(String.class))
                .orElse(List.of());
        this.ignoredInterfaces = binder.bind(PREFIX + "ignored-interfaces", Bindable.listOf(String.class))
                .orElse(List.of());
        this.onlySiteLocal = binder.bind(PREFIX + "use-only-site-local-interfaces", Boolean.class)
                .orElse(false);
    }

    /** Returns the address of this machine, or the loopback address if it has no other. May block to resolve the registry's name. */
    synchronized InetAddress get() {
        if (chosen == null) {
            chosen = choose(assignedAddresses(), findRouteToRegistry().orElse(null));
        }
        return chosen;
    }

    /** Clears the cached choice. A stopped application may be restored from a checkpoint on another machine. */
    synchronized void reset() {
        chosen = null;
    }

    /** Warns if the host is one that only this machine can reach, although the registry is on the network. */
    void warnIfUnreachable(String host) {
        boolean local = host.equalsIgnoreCase("localhost")
                || CidrBlock.findAddress(host.replaceAll("[\\[\\]]", ""))
                        .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent();
        if (local && findRouteToRegistry().isPresent()) {
            LOG.warn(
                    "Other machines cannot reach the registered host {}; check serviceregistry.instance.host and server.address",
                    host);
        }
    }

    InetAddress choose(List<Assigned> all, @Nullable InetAddress routed) {
        List<Assigned> allowed = all.stream().filter(this::isAllowed).toList();
        if (allowed.isEmpty() && !all.isEmpty()) {
            LOG.warn("Ignoring {}preferred-networks and the related properties, which match none of {}", PREFIX, all);
            allowed = all;
        }
        return allowed.stream()
                .min(Comparator.comparing((Assigned each) -> !each.address().equals(routed))
                        .thenComparing(each -> each.address().isLinkLocalAddress())
                        .thenComparing(each -> each.device().matches(HOST_ONLY_BRIDGES))
                        .thenComparing(each -> !(each.address() instanceof Inet4Address)))
                .map(Assigned::address)
                .orElseGet(InetAddress::getLoopbackAddress);
    }

    private boolean isAllowed(Assigned assigned) {
        InetAddress address = assigned.address();
        return ignoredInterfaces.stream().noneMatch(assigned.device()::matches)
                && (!onlySiteLocal || address.isSiteLocalAddress())
                && (preferredNetworks.isEmpty() || preferredNetworks.stream().anyMatch(each -> isIn(each, address)));
    }

    /** Accepts a prefix or a regular expression, as Spring Cloud does, and also a CIDR block. */
    private static boolean isIn(String network, InetAddress address) {
        String text = address.getHostAddress();
        return text.startsWith(network)
                || text.matches(network)
                || CidrBlock.parse(network)
                        .filter(block -> block.contains(address))
                        .isPresent();
    }

    private Optional<InetAddress> findRouteToRegistry() {
        return registry.stream()
                .flatMap(node -> EndpointUri.read("grpc://" + node.strip()).stream())
                .flatMap(node -> findSourceAddress(node).stream())
                .filter(source -> !source.isLoopbackAddress() && !source.isAnyLocalAddress())
                .findFirst();
    }

    /** Consults the routing table. Connecting a UDP socket sends nothing, so the node need not be running. */
    private static Optional<InetAddress> findSourceAddress(EndpointUri node) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.getByName(node.host()), node.port());
            return Optional.of(socket.getLocalAddress());
        } catch (IOException | UncheckedIOException | IllegalArgumentException noRoute) {
            return Optional.empty();
        }
    }

    private static List<Assigned> assignedAddresses() {
        List<Assigned> found = new ArrayList<>();
        try {
            List<NetworkInterface> devices = Collections.list(NetworkInterface.getNetworkInterfaces());
            devices.sort(Comparator.comparingInt(NetworkInterface::getIndex));
            for (NetworkInterface device : devices) {
                for (InetAddress address : Collections.list(device.getInetAddresses())) {
                    boolean usable = !address.isLoopbackAddress()
                            && (address instanceof Inet4Address || !address.isLinkLocalAddress());
                    if (usable && device.isUp()) {
                        // The copy has no IPv6 scope, which is meaningless on other machines.
                        found.add(
                                new Assigned(device.getDisplayName(), InetAddress.getByAddress(address.getAddress())));
                    }
                }
            }
        } catch (IOException e) {
            LOG.warn("Failed to list the network interfaces: {}", e.toString());
        }
        return found;
    }
}
