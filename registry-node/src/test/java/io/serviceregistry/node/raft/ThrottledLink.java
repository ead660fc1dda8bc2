package io.serviceregistry.node.raft;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** A TCP relay on the loopback that limits the bandwidth towards a member, and the bytes that one connection may carry to it. */
public final class ThrottledLink implements AutoCloseable {
    private static final int TICKS_PER_SECOND = 50;
    private static final int PACKET_BYTES = 1_460;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
    private final Semaphore bandwidth = new Semaphore(0, true);
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile InetSocketAddress target;

    ThrottledLink(String target, int bytesPerSecond, long bytesPerConnection) throws IOException {
        redirectTo(target);
        int perTick = bytesPerSecond / TICKS_PER_SECOND;
        var ticks = ticker.scheduleAtFixedRate(
                () -> bandwidth.release(bandwidth.availablePermits() < PACKET_BYTES ? perTick : 0),
                0,
                1_000 / TICKS_PER_SECOND,
                TimeUnit.MILLISECONDS);
        threads.execute(() -> accept(bytesPerConnection));
    }

    /** Returns a link without limits. */
    public static ThrottledLink to(String target) throws IOException {
        return new ThrottledLink(target, Integer.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns the number of accepted connections. */
    public int connections() {
        return sockets.size();
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Changes the target of new connections, as a DNS update does. */
    void redirectTo(String address) {
        target = TestRaftGroupConfig.socket(address);
    }

    private void accept(long bytesPerConnection) {
        while (!listener.isClosed()) {
            try {
                Socket caller = listener.accept();
                sockets.add(caller);
                threads.execute(() -> relay(caller, bytesPerConnection));
            } catch (IOException e) {
                return; // the listener was closed
            }
        }
    }

    private void relay(Socket caller, long limit) {
        try (caller;
                Socket member = new Socket(target.getAddress(), target.getPort())) {
            threads.execute(() -> relayReplies(member, caller));
            InputStream in = caller.getInputStream();
            byte[] packet = new byte[PACKET_BYTES];
            long carried = 0;
            for (int read = in.read(packet); read > 0 && carried < limit; read = in.read(packet)) {
                bandwidth.acquire(read);
                member.getOutputStream().write(packet, 0, read);
                carried += read;
            }
            member.shutdownOutput();
        } catch (IOException | InterruptedException e) {
            // Either side has closed the connection.
        }
    }

    private static void relayReplies(Socket member, Socket caller) {
        try (caller) {
            member.getInputStream().transferTo(caller.getOutputStream());
        } catch (IOException e) {
            // Either side has closed the connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        ticker.shutdownNow();
        threads.shutdownNow();
    }
}
