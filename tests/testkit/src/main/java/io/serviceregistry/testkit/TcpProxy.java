package io.serviceregistry.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * A TCP proxy that simulates a network partition, a load balancer, or a slow link. Thread-safe.
 *
 * <p>During a partition, it stops forwarding data without closing connections. Data sent meanwhile is delivered after the partition heals,
 * as with TCP retransmission. Unless the proxy listens on loopback, a server sees connections from the host on which it listens.
 */
public final class TcpProxy implements AutoCloseable {
    private static final int CONNECT_MILLIS = 3_000;
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

    private final ServerSocket serverSocket;
    private final LinkConditions link;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final LongAdder acceptedConnections = new LongAdder();
    private final LongAdder receivedBytes = new LongAdder();
    private volatile Supplier<InetSocketAddress> target;
    private volatile boolean stallsNewConnections;
    private boolean cut; // guarded by this

    /** Starts listening at {@code at} and forwarding to {@code target}. */
    public TcpProxy(InetSocketAddress at, InetSocketAddress target) {
        this(at, target, LinkConditions.UNLIMITED);
    }

    /** Starts listening at {@code at} and forwarding to {@code target} over a slow link. */
    public TcpProxy(InetSocketAddress at, InetSocketAddress target, LinkConditions link) {
        this(at, () -> target, link);
    }

    private TcpProxy(InetSocketAddress at, Supplier<InetSocketAddress> target, LinkConditions link) {
        this.target = target;
        this.link = link;
        try {
            serverSocket = new ServerSocket();
            serverSocket.setReuseAddress(true);
            serverSocket.bind(at);
        } catch (IOException e) {
            throw new UncheckedIOException("failed to bind the proxy to " + at, e);
        }
        spawn(this::accept);
    }

    /** Starts a proxy on a free loopback port. */
    public static TcpProxy to(InetSocketAddress target) {
        return to(target, LinkConditions.UNLIMITED);
    }

    /** Starts a proxy with a slow link on a free loopback port. */
    public static TcpProxy to(InetSocketAddress target, LinkConditions link) {
        return new TcpProxy(ANY_PORT, target, link);
    }

    /** Starts a load balancer on a free loopback port. It calls {@code target}, which may block, for each new connection. */
    public static TcpProxy balancing(Supplier<InetSocketAddress> target) {
        return new TcpProxy(ANY_PORT, target, LinkConditions.UNLIMITED);
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) serverSocket.getLocalSocketAddress();
    }

    /** Returns the address as {@code HOST:PORT}. */
    public String hostAndPort() {
        return serverSocket.getInetAddress().getHostAddress() + ':' + serverSocket.getLocalPort();
    }

    public long acceptedConnections() {
        return acceptedConnections.sum();
    }

    /** Returns the number of bytes that the proxy has received so far, in both directions. */
    public long receivedBytes() {
        return receivedBytes.sum();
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
        target = () -> next;
    }

    /** Forwards new connections to a different address, and closes the existing ones. */
    public void retarget(InetSocketAddress next) {
        route(next);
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
        sockets.forEach(TcpProxy::closeQuietly);
        sockets.clear();
    }

    private void accept() {
        while (!serverSocket.isClosed()) {
            try {
                Socket downstream = serverSocket.accept();
                boolean stalled = stallsNewConnections; // read before hasConnections can return true
                sockets.add(downstream);
                acceptedConnections.increment();
                if (serverSocket.isClosed()) { // a blocked accept can still return a connection after close
                    downstream.close();
                } else if (!stalled) {
                    spawn(() -> connect(downstream));
                }
            } catch (IOException e) {
                return; // the server socket was closed
            }
        }
    }

    private void connect(Socket downstream) {
        awaitHealed();
        Socket upstream = new Socket();
        try {
            sockets.add(upstream);
            upstream.setTcpNoDelay(true);
            downstream.setTcpNoDelay(true);
            if (!downstream.getLocalAddress().isLoopbackAddress()) {
                upstream.bind(new InetSocketAddress(downstream.getLocalAddress(), 0));
            }
            upstream.connect(target.get(), CONNECT_MILLIS);
            spawn(() -> forward(downstream, upstream, link));
            forward(upstream, downstream, LinkConditions.UNLIMITED);
        } catch (IOException e) {
            disconnect(downstream, upstream);
        }
    }

    /** Copies one direction of a connection, with the bandwidth of {@code limits}, and then closes the connection. */
    private void forward(Socket from, Socket to, LinkConditions limits) {
        ExecutorService inTransit = Executors.newSingleThreadExecutor(TcpProxy::newThread);
        byte[] buffer = new byte[limits.chunkBytes()];
        try {
            InputStream in = from.getInputStream();
            long carried = 0;
            for (int read = in.read(buffer);
                    read >= 0 && carried < limits.bytesPerConnection();
                    read = in.read(buffer)) {
                carried += read;
                receivedBytes.add(read);
                Polling.sleepUntil(limits.reserve(read));
                byte[] chunk = Arrays.copyOf(buffer, read);
                afterDelay(inTransit, () -> write(to, chunk));
            }
        } catch (IOException e) {
            // One side disconnected. The other side sees only the end of its stream.
        } finally {
            afterDelay(inTransit, () -> disconnect(from, to));
            inTransit.shutdown();
        }
    }

    /** Delivers on another thread only if there is a delay. Otherwise a receiver that does not read must block the sender. */
    private void afterDelay(Executor inTransit, Runnable delivery) {
        if (!link.hasDelay()) {
            delivery.run();
            return;
        }
        long dueNanos = System.nanoTime() + link.nextDelayNanos();
        inTransit.execute(() -> {
            Polling.sleepUntil(dueNanos);
            delivery.run();
        });
    }

    private void write(Socket to, byte[] chunk) {
        awaitHealed();
        try {
            to.getOutputStream().write(chunk);
        } catch (IOException e) {
            // The opposite direction closes the connection, after it has delivered its own data.
        }
    }

    private void disconnect(Socket... ends) {
        for (Socket socket : ends) {
            closeQuietly(socket);
            sockets.remove(socket);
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
        newThread(work).start();
    }

    private static Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "proxied-link");
        thread.setDaemon(true);
        return thread;
    }
}
