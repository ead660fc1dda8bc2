package io.serviceregistry.bench.benchmark.fleet;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.client.internal.ClientEnvironment;
import io.serviceregistry.client.internal.channel.NodeSocketFactory;
import io.serviceregistry.client.internal.concurrent.DaemonScheduler;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The machine of one simulated client: a loopback address of its own, and a share of an event loop.
 *
 * @param handshakes runs the cryptography of gRPC's TLS handshakes, which would otherwise delay the renewals of other clients
 * @param sockets counts for the whole fleet
 */
@SuppressWarnings("FutureReturnValueIgnored") // Timers are never cancelled.
public record FleetHost(int index, EventLoop loop, Executor handshakes, FleetSockets sockets)
        implements SerialScheduler {
    /** Returns a socket that connects from this host's address, because nodes limit the connections from one address. */
    Channel newSocket() {
        sockets.onDial();
        InetSocketAddress source = new InetSocketAddress("127.1." + (index >> 8) + '.' + (index & 255), 0);
        return new NioSocketChannel() {
            @Override
            protected boolean doConnect(SocketAddress remote, @Nullable SocketAddress unused) throws Exception {
                boolean connected = super.doConnect(remote, source);
                if (connected) {
                    sockets.onConnected(this);
                }
                return connected;
            }

            @Override
            protected void doFinishConnect() throws Exception {
                super.doFinishConnect();
                sockets.onConnected(this);
            }
        };
    }

    /** Makes a gRPC channel use the address and the threads of this host, with the Java client's handshake timeout. */
    void configure(NettyChannelBuilder channel) {
        channel.eventLoopGroup(loop)
                .channelFactory(() -> NodeSocketFactory.extendHandshakeTimeout(newSocket()))
                .executor(loop)
                .offloadExecutor(handshakes)
                .proxyDetector(address -> null);
    }

    /** Returns the environment of a Java client that runs on this host. */
    public ClientEnvironment clientEnvironment() {
        // A closed scheduler drops its tasks. Otherwise every client would read its TLS files every two seconds.
        DaemonScheduler noReloads = new DaemonScheduler("unused");
        noReloads.close();
        return new ClientEnvironment(
                this, this, noReloads, new ListenerNotifier(loop, loop), loop, this::configure, () -> {}, () -> {});
    }

    void scheduleMillis(long delayMillis, Runnable task) {
        schedule(TimeUnit.MILLISECONDS.toNanos(delayMillis), task);
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        loop.execute(task);
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        loop.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }
}
