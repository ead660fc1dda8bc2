package io.serviceregistry.node.boot;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.NodeIdentityFile;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.fault.Causes;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Compares the ports of a node with each other and with the machine. Never listens or connects, so the node may be running. */
record ListenerCheck(NodeConfig config, List<ListenerSettings> listeners) {

    static ListenerCheck of(NodeConfig config, NodeTls tls) {
        return new ListenerCheck(config, ListenerSettings.all(config, tls, PortQuotas.of(config, new SystemClock())));
    }

    /** Throws if two servers of this node have the same address. The APIs on HTTP can share one server. */
    void requireDistinct() throws StartException {
        Map<InetSocketAddress, ListenerSettings> seen = new HashMap<>();
        for (ListenerSettings listener : listeners) {
            ListenerSettings other = seen.putIfAbsent(listener.address(), listener);
            if (other != null && !(servesHttp(listener) && servesHttp(other))) {
                throw new StartException(
                        ExitCode.PORT_BUSY,
                        listener.key() + ": " + text(listener) + " (expected: a port that " + other.key()
                                + " does not use)");
            }
        }
    }

    /** Describes a listener whose host is not an address of this machine. {@code --check} only warns, because it may run on a build machine. */
    Optional<String> findForeignHost() {
        for (ListenerSettings listener : listeners) {
            try (Socket probe = new Socket(Proxy.NO_PROXY)) {
                InetSocketAddress address = listener.address();
                probe.bind(address.isUnresolved() ? address : new InetSocketAddress(address.getAddress(), 0));
            } catch (IOException e) {
                String key = config.node().bindHost().isEmpty() ? listener.key() : "node.bind-host";
                return Optional.of(key + ": " + listener.address().getHostString()
                        + " (expected: an address of this machine; behind NAT, set node.bind-host: 0.0.0.0): "
                        + e.getMessage());
            }
        }
        return Optional.empty();
    }

    /**
     * Reports the ports that cannot be bound now. They are not errors: the node itself may use them, and its service manager may grant it
     * privileged ports. Testing the lock of the data directory could fail a concurrent start, so a busy peer port indicates a running node.
     * On a replica, the gRPC port takes its place as the first listener.
     */
    void reportUnavailable(Consumer<String> warnings, Consumer<String> notes) {
        List<ListenerSettings> busy = new ArrayList<>();
        for (ListenerSettings listener : listeners) {
            try {
                listener.requireFree();
                if (listener.key().equals(config.dns().protocol().portKey())) {
                    listener.listen(() -> new DatagramSocket(listener.address()).close());
                }
            } catch (PortInUseException e) {
                busy.add(listener);
            } catch (IOException e) {
                String hint =
                        listener.address().getPort() < 1024 ? " (a port below 1024 needs CAP_NET_BIND_SERVICE)" : "";
                warnings.accept(listener.key() + ": this process cannot bind " + text(listener) + ": "
                        + Causes.root(e).getMessage() + hint);
            }
        }
        if (busy.contains(listeners.get(0))
                && NodeIdentityFile.find(config.node().dataDir()).isPresent()) {
            notes.accept("The node seems to be running. These addresses are in use: "
                    + busy.stream().map(ListenerCheck::text).distinct().collect(Collectors.joining(", ")));
        } else {
            busy.forEach(listener -> warnings.accept(
                    listener.key() + ": " + text(listener) + " is in use, and must be free when the node starts"));
        }
    }

    private boolean servesHttp(ListenerSettings listener) {
        return listener.key().contains(".http")
                || OptionalProtocol.enabledIn(config, OptionalProtocol.OnHttp.class).stream()
                        .anyMatch(protocol -> protocol.api().portKey().equals(listener.key()));
    }

    private static String text(ListenerSettings listener) {
        return new HostPort(
                        listener.address().getHostString(), listener.address().getPort())
                .toString();
    }
}
