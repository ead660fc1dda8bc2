package io.serviceregistry.node.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;

/** A stand-in for a node that is down: closes every connection immediately, and counts the connection attempts. */
public final class DisconnectingServer implements AutoCloseable {
    /**
     * A number of connection attempts that gRPC alone needs over ten minutes to reach, because its backoff grows from one second to two
     * minutes.
     */
    public static final int MORE_THAN_GRPC_BACKOFF_ALLOWS = 16;

    private final ServerSocket listener = new ServerSocket();
    private final AtomicInteger connections = new AtomicInteger();
    private final Thread acceptor = new Thread(this::acceptLoop, "hang-ups");

    /** Listens on a loopback port, as soon as the stopped node has released it. */
    public DisconnectingServer(int port) throws IOException {
        ClosedPorts.awaitFree(port);
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        acceptor.setDaemon(true);
        acceptor.start();
    }

    /** Returns the number of connections accepted so far. */
    public int connections() {
        return connections.get();
    }

    private void acceptLoop() {
        try {
            while (true) {
                listener.accept().close();
                connections.incrementAndGet();
            }
        } catch (IOException e) {
            // The server socket was closed.
        }
    }

    /** Stops listening. The port is free when this method returns. */
    @Override
    public void close() throws IOException, InterruptedException {
        listener.close();
        acceptor.join();
    }
}
