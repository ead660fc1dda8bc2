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
final class MuteConnections implements AutoCloseable {
    private final ServerSocket listener;
    private final List<Socket> taken = new CopyOnWriteArrayList<>();
    private final Thread taker = new Thread(this::take, "mute");

    /**
     * @param address the "127.0.0.1:port" to listen on
     */
    MuteConnections(String address) {
        int port = Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
        ClosedPorts.awaitFree(port);
        try {
            listener = new ServerSocket();
            listener.setReuseAddress(true);
            listener.bind(new InetSocketAddress("127.0.0.1", port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        taker.setDaemon(true);
        taker.start();
    }

    private void take() {
        try {
            while (true) {
                taken.add(listener.accept());
            }
        } catch (IOException e) {
            // The listener was closed.
        }
    }

    /** Returns the number of accepted connections. */
    int count() {
        return taken.size();
    }

    /** Closes the listener, and waits for the accepting thread, because the port is free only once that thread has returned. */
    void stopListening() {
        try {
            listener.close();
            taker.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        stopListening();
        for (Socket socket : taken) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
