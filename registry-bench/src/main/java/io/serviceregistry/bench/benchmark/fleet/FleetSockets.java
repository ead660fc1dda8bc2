package io.serviceregistry.bench.benchmark.fleet;

import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts the sockets of a fleet. A connection counts from its TCP handshake, even if no server ever accepts it. Thread-safe. */
public final class FleetSockets {
    private final AtomicInteger dials = new AtomicInteger();
    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger totalOpened = new AtomicInteger();
    private final AtomicInteger totalClosed = new AtomicInteger();

    void onDial() {
        dials.incrementAndGet();
    }

    void onConnected(Channel socket) {
        opened.incrementAndGet();
        totalOpened.incrementAndGet();
        socket.closeFuture().addListener(closed -> totalClosed.incrementAndGet());
    }

    int open() {
        return totalOpened() - totalClosed();
    }

    int totalOpened() {
        return totalOpened.get();
    }

    int totalClosed() {
        return totalClosed.get();
    }

    /** Returns the dials and the new connections since the previous call. */
    FleetPhaseResult.SocketUse drain(int clients) {
        return new FleetPhaseResult.SocketUse(
                (double) dials.getAndSet(0) / clients, (double) opened.getAndSet(0) / clients);
    }
}
