package io.serviceregistry.bench.robustness.inject;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.testkit.MemberAddresses;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Clients that repeat a lookup on one node, each time on a new HTTP connection, and pause for a second after each response. */
final class PollingClients implements AutoCloseable {

    private static final int CLIENTS = 500;
    private static final long PAUSE_MILLIS = 1_000;
    private static final Request LOOKUP =
            new Request("GET", "/v1/namespaces/default/services/polled/instances", "", Map.of("connection", "close"));

    private final EventLoopGroup loops = DaemonThreadFactories.eventLoops(1);
    private final MemberAddresses node;

    /** Starts the clients. */
    PollingClients(MemberAddresses node) {
        this.node = node;
        for (int i = 0; i < CLIENTS; i++) {
            pollAfter(i * PAUSE_MILLIS / CLIENTS);
        }
    }

    @Override
    public void close() {
        var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private void pollAfter(long millis) {
        if (!loops.isShuttingDown()) {
            var unused = loops.schedule(this::poll, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        EventLoop loop = loops.next();
        var unused = new HttpClientConnection(loop, node.host(), node.httpPort(), null, false)
                .send(LOOKUP)
                .whenComplete((response, failure) -> pollAfter(PAUSE_MILLIS));
    }
}
