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
 * Takes in every connection to an address and never says a word, as the kernel does for a process that is stopped. What was
 * taken in stays open after {@link #stopListening}, so that another may listen there: to those who are connected nothing has
 * happened.
 */
final class MuteConnections implements AutoCloseable {
    private final ServerSocket listener;
    private final List<Socket> taken = new CopyOnWriteArrayList<>();
    private final Thread taker = new Thread(this::take, "mute");

    /** Listens on "127.0.0.1:port". */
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
            // It listens no more.
        }
    }

    /** How many have connected. */
    int count() {
        return taken.size();
    }

    /** The port is free when this returns: the thread that waits for a connection is the one that closes it. */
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
