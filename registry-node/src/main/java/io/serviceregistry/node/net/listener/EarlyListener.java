package io.serviceregistry.node.net.listener;

import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Listens on the gRPC port from the first moment of a start, if no other member runs. Clients then wait in the kernel's queue until the
 * server takes the socket over, instead of dialing one node after another. While another member runs, the port stays closed, so that
 * clients and load balancers move on at once.
 *
 * <p>Used by the thread that starts the node.
 */
public final class EarlyListener implements AutoCloseable {
    public static final EarlyListener NONE = new EarlyListener(null);

    private static final int PROBE_TIMEOUT_MILLIS = 100;

    /** The kernel reduces this to its own limit, which Netty uses too. */
    private static final int BACKLOG = 65_535;

    private final @Nullable ServerSocketChannel socket;

    private EarlyListener(@Nullable ServerSocketChannel socket) {
        this.socket = socket;
    }

    /** Listens if this node has other members, and their hosts show that none of them runs. */
    public static EarlyListener openIfAlone(NodeConfig config) {
        List<ClusterMember> others = new ArrayList<>(config.cluster().members());
        others.remove(config.self());
        if (others.isEmpty() || others.stream().anyMatch(member -> mayListen(member.peer()))) {
            return NONE;
        }
        HostPort bound = config.bind(config.self().grpc());
        EarlyListener listener = NONE;
        try {
            ServerSocketChannel socket = ServerSocketChannel.open();
            listener = new EarlyListener(socket);
            socket.bind(new InetSocketAddress(bound.host(), bound.port()), BACKLOG);
        } catch (IOException | UnresolvedAddressException e) {
            listener.close(); // the check of all ports reports the cause
        }
        return listener;
    }

    /** Returns true if this listener has bound the address. */
    public boolean isBoundTo(InetSocketAddress address) {
        return socket != null && socket.isOpen() && socket.socket().getLocalPort() == address.getPort();
    }

    /** Resets the waiting connections, and frees the port. */
    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isOpen() {
        return socket != null && socket.isOpen();
    }

    /** Returns the channel for the server, which takes over the socket if it is open. */
    ServerChannel newChannel() {
        if (socket == null || !socket.isOpen()) {
            return new NioServerSocketChannel();
        }
        return new NioServerSocketChannel(socket) {
            private volatile boolean bound;

            /** Netty would otherwise accept connections before the server has added its handlers. */
            @Override
            public boolean isActive() {
                return bound && super.isActive();
            }

            @Override
            protected void doBind(SocketAddress address) {
                bound = true;
            }
        };
    }

    private static boolean mayListen(HostPort peer) {
        try (Socket probe = new Socket(Proxy.NO_PROXY)) {
            probe.connect(new InetSocketAddress(peer.host(), peer.port()), PROBE_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return !(e instanceof ConnectException || e instanceof UnknownHostException);
        }
    }
}
