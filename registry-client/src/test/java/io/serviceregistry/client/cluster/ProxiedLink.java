package io.serviceregistry.client.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy that simulates a network partition: it stops forwarding without closing connections. Data sent meanwhile is delivered after
 * the partition heals, as with TCP retransmission.
 */
final class ProxiedLink implements AutoCloseable {
    private final ServerSocket door;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile InetSocketAddress target;
    private boolean cut; // guarded by this

    /** Starts listening at {@code at} and forwarding to {@code target}. */
    ProxiedLink(InetSocketAddress at, InetSocketAddress target) {
        this.target = target;
        try {
            door = new ServerSocket();
            door.setReuseAddress(true);
            door.bind(at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        spawn(this::accept);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) door.getLocalSocketAddress();
    }

    /** Stops forwarding until {@link #heal} is called. */
    synchronized void cut() {
        cut = true;
    }

    /** Resumes forwarding. */
    synchronized void heal() {
        cut = false;
        notifyAll();
    }

    /** Forwards new connections to a different address, and closes the existing ones. */
    void retarget(InetSocketAddress next) {
        target = next;
        breakOff();
    }

    @Override
    public void close() {
        try {
            door.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        breakOff();
        heal();
    }

    private void breakOff() {
        sockets.forEach(ProxiedLink::quietly);
        sockets.clear();
    }

    private void accept() {
        while (!door.isClosed()) {
            try {
                Socket near = door.accept();
                sockets.add(near);
                spawn(() -> connect(near));
            } catch (IOException e) {
                return; // the server socket was closed
            }
        }
    }

    private void connect(Socket near) {
        awaitHealth();
        try {
            Socket far = new Socket();
            sockets.add(far);
            far.connect(target);
            spawn(() -> pass(near, far));
            pass(far, near);
        } catch (IOException e) {
            quietly(near);
        }
    }

    private void pass(Socket from, Socket to) {
        byte[] buffer = new byte[16 << 10];
        try (InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                awaitHealth();
                out.write(buffer, 0, read);
            }
        } catch (IOException e) {
            // One side disconnected. The other side sees only the end of its stream.
        } finally {
            awaitHealth();
            quietly(from);
            quietly(to);
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private synchronized void awaitHealth() {
        while (cut) {
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static void quietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // the socket is unusable either way
        }
    }

    private static void spawn(Runnable work) {
        Thread thread = new Thread(work, "proxied-link");
        thread.setDaemon(true);
        thread.start();
    }
}
