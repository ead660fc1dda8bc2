package io.serviceregistry.node.door;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.DoorConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.TrustedProxies;
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.tls.Tls;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one listening port: its bind address, TLS, connection quota and trusted proxies.
 *
 * @param key the configuration key of the address, for error messages if it cannot be bound
 */
public record Listener(String key, InetSocketAddress address, Tls tls, ConnectionRoom room, TrustedProxies proxies) {
    /** Creates a listener that trusts no proxy. */
    public Listener(String key, InetSocketAddress address, Tls tls, ConnectionRoom room) {
        this(key, address, tls, room, TrustedProxies.NONE);
    }

    /** Returns the listener of the gRPC port for clients. */
    public static Listener forClients(NodeConfig config, Tls tls, Rooms rooms) {
        return of(config, tls, rooms.clients(), "grpc", config.self().grpc());
    }

    /** Returns the listener of the HTTP port, or empty if the node has no HTTP address. */
    public static Optional<Listener> forHttp(NodeConfig config, Tls tls, Rooms rooms) {
        return config.self().http().map(http -> of(config, tls, rooms.clients(), "http", http));
    }

    /** Returns the listener of a protocol that has a dedicated port. It binds to the same host as the node's other client ports. */
    public static Listener forDoor(NodeConfig config, DoorConfig door, Tls tls, Rooms rooms) {
        Address bound = config.bind(config.self().http().orElse(config.self().grpc()));
        return new Listener(
                door.portKey(),
                new InetSocketAddress(bound.host(), door.port()),
                tls,
                rooms.clients(),
                config.proxies());
    }

    /** Returns the listener of the peer port, which other nodes connect to. */
    public static Listener forPeers(NodeConfig config, Tls tls, Rooms rooms) {
        return of(config, tls, rooms.peer(), "peer", config.self().peer());
    }

    /** Returns the listeners of all TCP ports of a node. */
    public static List<Listener> all(NodeConfig config, Tls tls, Rooms rooms) {
        List<Listener> all = new ArrayList<>();
        all.add(forPeers(config, tls, rooms));
        all.add(forClients(config, tls, rooms));
        forHttp(config, tls, rooms).ifPresent(all::add);
        for (DoorConfig door : List.of(
                config.consul().door(), config.eureka().door(), config.dns().door())) {
            if (door.enabled() && door.hasOwnPort()) {
                all.add(forDoor(config, door, tls, rooms));
            }
        }
        all.add(of(config, tls, rooms.raft(), "raft", config.self().raft()));
        return all;
    }

    private static Listener of(NodeConfig config, Tls tls, ConnectionRoom room, String name, Address known) {
        int place = config.cluster().members().stream()
                .map(Member::id)
                .toList()
                .indexOf(config.node().id());
        Address bound = config.bind(known);
        return new Listener(
                "cluster.members[" + place + "]." + name,
                new InetSocketAddress(bound.host(), bound.port()),
                tls,
                room,
                config.proxies());
    }

    /** An action that starts a server. */
    public interface Start {
        /** Starts the server, and returns once it is listening. */
        void run() throws IOException;
    }

    /**
     * Starts a server on this address, and translates bind failures.
     *
     * @throws PortInUseException if another process listens on the address
     * @throws IOException if binding fails for another reason; the message includes the configuration key and address
     */
    public void listen(Start server) throws PortInUseException, IOException {
        try {
            server.run();
        } catch (IOException e) {
            if (isInUse(e)) {
                throw new PortInUseException(key, address, e);
            }
            throw new IOException(
                    key + ": " + address + " (expected: an address of this machine): " + rootMessage(e), e);
        }
    }

    /**
     * Checks that the address can be bound, and otherwise throws as {@link #listen} would. Accepts no connection, and does not reserve the
     * port.
     */
    public void requireFree() throws PortInUseException, IOException {
        listen(() -> {
            try (Socket probe = new Socket(Proxy.NO_PROXY)) {
                probe.setReuseAddress(true); // as the servers do, to ignore connections of the previous process
                probe.bind(address);
            }
        });
    }

    private static boolean isInUse(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException
                    && String.valueOf(cause.getMessage()).contains("in use")) {
                return true;
            }
        }
        return false;
    }

    private static String rootMessage(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }
}
