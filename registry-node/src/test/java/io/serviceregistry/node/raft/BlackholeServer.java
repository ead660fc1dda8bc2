package io.serviceregistry.node.raft;

import io.serviceregistry.node.testkit.ClosedPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Accepts all connections to an address and never responds, as the kernel does for a suspended process. Accepted connections stay open
 * after {@link #stopListening}, so another server can bind the port without the connected clients noticing.
 */
final class BlackholeServer implements AutoCloseable {
    private final ServerSocket listener;
    private final List<Socket> accepted = new CopyOnWriteArrayList<>();
    private final Thread acceptor = new Thread(this::acceptAll, "mute");

    /**
     * @param address the "127.0.0.1:port" to listen on
     */
    BlackholeServer(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        ClosedPorts.awaitFree(port);
        try {
            listener = new ServerSocket();
            listener.setReuseAddress(true);
            listener.bind(new InetSocketAddress("127.0.0.1", port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        acceptor.setDaemon(true);
        acceptor.start();
    }

    private void acceptAll() {
        try {
            while (true) {
                accepted.add(listener.accept());
            }
        } catch (IOException e) {
            // The listener was closed.
        }
    }

    /** Returns the number of accepted connections. */
    int count() {
        return accepted.size();
    }

    /** Closes the listener, and waits for the accepting thread, because the port is free only once that thread has returned. */
    void stopListening() {
        try {
            listener.close();
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stopListening();
        for (Socket socket : accepted) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
