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
import java.util.function.Supplier;
import java.util.stream.Stream;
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
 * <p>The choice changes only in {@link #refresh}, because it is part of the default instance id. Thread-safe.
 */
final class MachineAddress {
    private static final Logger LOG = LoggerFactory.getLogger(MachineAddress.class);
    private static final String PREFIX = "spring.cloud.inetutils.";

    /** The bridges of Docker, Podman, libvirt and LXC, which have the same address on every host. */
    private static final String HOST_ONLY_BRIDGES = "(docker|podman|cni-podman|virbr|lx[cd]br).*|br-[0-9a-f]{12}";

    /** An address of the named network interface. */
    record Assigned(String device, InetAddress address) {
        boolean isHostOnly() {
            return address.isLinkLocalAddress() || device.matches(HOST_ONLY_BRIDGES);
        }
    }

    private final Supplier<List<Assigned>> interfaces;
    private final Supplier<Stream<InetAddress>> sources; // the local ends of the routes to the registry's nodes
    private final List<String> preferredNetworks;
    private final List<String> ignoredInterfaces;
    private final boolean onlySiteLocal;
    private @Nullable InetAddress chosen;
    private @Nullable InetAddress lost; // the previous choice, if the machine no longer had it
    private boolean hadRoute; // whether the machine had a route to the registry when it chose

    MachineAddress(List<String> registry, Environment environment) {
        this(environment, MachineAddress::assignedAddresses, () -> sourceAddresses(registry));
    }

    MachineAddress(
            Environment environment, Supplier<List<Assigned>> interfaces, Supplier<Stream<InetAddress>> sources) {
        Binder binder = Binder.get(environment);
        this.sources = sources;
        this.interfaces = interfaces;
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
            List<Assigned> all = interfaces.get();
            if (!all.isEmpty() && all.stream().noneMatch(this::isAllowed)) {
                LOG.warn(
                        "Ignoring {}preferred-networks and the related properties, which match none of {}",
                        PREFIX,
                        all);
            }
            InetAddress routed = findRouteToRegistry(all).orElse(null);
            chosen = choose(all, routed);
            hadRoute = routed != null;
        }
        return chosen;
    }

    /**
     * Chooses again if the machine has lost the chosen address, or if that was only a last resort or a substitute for a link that was down.
     * Returns true if the choice has changed. May block like {@link #get}.
     */
    synchronized boolean refresh() {
        InetAddress before = chosen;
        if (before == null) {
            return false;
        }
        List<Assigned> all = interfaces.get();
        List<InetAddress> usable = candidates(all).stream()
                .filter(each -> !each.isHostOnly())
                .map(Assigned::address)
                .toList();
        boolean present = usable.contains(before);
        InetAddress returned = lost != null && usable.contains(lost) ? lost : null;
        if (present && hadRoute && returned == null) {
            return false;
        }
        InetAddress routed = findRouteToRegistry(all).orElse(null);
        InetAddress preferred = routed != null && usable.contains(routed) ? routed : returned;
        if (present && preferred == null) {
            hadRoute = routed != null;
            return false;
        }
        if (usable.isEmpty() && routed == null && sources.get().noneMatch(InetAddress::isLoopbackAddress)) {
            return false; // the network is down, and may return with the same address
        }
        chosen = choose(all, preferred == null ? routed : preferred);
        hadRoute = routed != null;
        lost = present ? null : before;
        return !chosen.equals(before);
    }

    /** Clears the cached choice. A stopped application may be restored from a checkpoint on another machine. */
    synchronized void reset() {
        chosen = null;
        lost = null;
    }

    /** Warns if the host is one that only this machine can reach, although the registry is on the network. */
    void warnIfUnreachable(String host) {
        boolean local = host.equalsIgnoreCase("localhost")
                || CidrBlock.findAddress(host.replaceAll("[\\[\\]]", ""))
                        .filter(address -> address.isLoopbackAddress() || address.isAnyLocalAddress())
                        .isPresent();
        if (local && findRouteToRegistry(interfaces.get()).isPresent()) {
            LOG.warn(
                    "Other machines cannot reach the registered host {}; check serviceregistry.instance.host and server.address",
                    host);
        }
    }

    InetAddress choose(List<Assigned> all, @Nullable InetAddress routed) {
        return candidates(all).stream()
                .min(Comparator.comparing((Assigned each) -> !each.address().equals(routed))
                        .thenComparing(each -> each.address().isLinkLocalAddress())
                        .thenComparing(each -> each.device().matches(HOST_ONLY_BRIDGES))
                        .thenComparing(each -> !(each.address() instanceof Inet4Address)))
                .map(Assigned::address)
                .orElseGet(InetAddress::getLoopbackAddress);
    }

    private List<Assigned> candidates(List<Assigned> all) {
        List<Assigned> allowed = all.stream().filter(this::isAllowed).toList();
        return allowed.isEmpty() ? all : allowed;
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

    /** Ignores a route over a link that is down, which Linux keeps, and one over the loopback interface. */
    private Optional<InetAddress> findRouteToRegistry(List<Assigned> all) {
        return sources.get()
                .filter(source -> all.stream().anyMatch(each -> each.address().equals(source)))
                .findFirst();
    }

    private static Stream<InetAddress> sourceAddresses(List<String> registry) {
        return registry.stream()
                .flatMap(node -> EndpointUri.read("grpc://" + node.strip()).stream())
                .flatMap(node -> findSourceAddress(node).stream());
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
            LOG.debug("Failed to list the network interfaces", e); // also if no interface has an address yet
        }
        return found;
    }
}
