package io.serviceregistry.node.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy that simulates a network partition: it stops forwarding without closing connections. Data sent meanwhile is delivered after
 * the partition heals, as with TCP retransmission.
 */
public final class PartitionableTcpProxy implements AutoCloseable {
    private final ServerSocket serverSocket;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private volatile InetSocketAddress target;
    private volatile boolean stallsNewConnections;
    private boolean cut; // guarded by this

    /** Starts listening at {@code at} and forwarding to {@code target}. */
    public PartitionableTcpProxy(InetSocketAddress at, InetSocketAddress target) {
        this.target = target;
        try {
            serverSocket = new ServerSocket();
            serverSocket.setReuseAddress(true);
            serverSocket.bind(at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        spawn(this::accept);
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) serverSocket.getLocalSocketAddress();
    }

    /** Stops forwarding until {@link #heal} is called. */
    public synchronized void cut() {
        cut = true;
    }

    /** Resumes forwarding. */
    public synchronized void heal() {
        cut = false;
        notifyAll();
    }

    /** Accepts later connections without ever forwarding them, like a node that is behind with its handshakes. */
    public void stallNewConnections() {
        stallsNewConnections = true;
    }

    public boolean hasConnections() {
        return !sockets.isEmpty();
    }

    /** Forwards new connections to a different address, and keeps the existing ones, as a TCP load balancer does. */
    public void route(InetSocketAddress next) {
        target = next;
    }

    /** Forwards new connections to a different address, and closes the existing ones. */
    public void retarget(InetSocketAddress next) {
        target = next;
        closeConnections();
    }

    /** Resets the open connections and refuses new ones, like a firewall rule that rejects with TCP resets. */
    public void reject() {
        for (Socket socket : sockets) {
            try {
                socket.setSoLinger(true, 0);
            } catch (SocketException e) {
                // The socket is closed, or could not connect.
            }
        }
        close();
    }

    @Override
    public void close() {
        try {
            serverSocket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        closeConnections();
        heal();
    }

    private void closeConnections() {
        sockets.forEach(PartitionableTcpProxy::closeQuietly);
        sockets.clear();
    }

    private void accept() {
        while (!serverSocket.isClosed()) {
            try {
                Socket downstream = serverSocket.accept();
                boolean stalled = stallsNewConnections; // read before hasConnections can return true
                sockets.add(downstream);
                if (!stalled) {
                    spawn(() -> connect(downstream));
                }
            } catch (IOException e) {
                return; // the server socket was closed
            }
        }
    }

    private void connect(Socket downstream) {
        awaitHealed();
        try {
            Socket upstream = new Socket();
            sockets.add(upstream);
            upstream.setTcpNoDelay(true);
            downstream.setTcpNoDelay(true);
            upstream.connect(target);
            spawn(() -> forward(downstream, upstream));
            forward(upstream, downstream);
        } catch (IOException e) {
            closeQuietly(downstream);
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[16 << 10];
        try (InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                awaitHealed();
                out.write(buffer, 0, read);
            }
        } catch (IOException e) {
            // One side disconnected. The other side sees only the end of its stream.
        } finally {
            awaitHealed();
            closeQuietly(from);
            closeQuietly(to);
            sockets.remove(from);
            sockets.remove(to);
        }
    }

    private synchronized void awaitHealed() {
        while (cut) {
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private static void closeQuietly(Socket socket) {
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
