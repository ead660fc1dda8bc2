package io.serviceregistry.bench.benchmark.fleet;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * The threads that the clients of a fleet share, and how late they run. With threads of their own, 1,000 clients would have about 8,000.
 * Thread-safe.
 */
public final class FleetThreads implements AutoCloseable {
    private static final long LAG_PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoopGroup loops;
    private final ExecutorService handshakes;
    private final FleetSockets sockets = new FleetSockets();
    private final LongAccumulator maxLagNanos = new LongAccumulator(Math::max, 0);

    /** Starts this number of event loops, and as many threads for TLS handshakes. */
    public FleetThreads(int threads) {
        loops = DaemonThreadFactories.eventLoops(threads);
        handshakes = Executors.newFixedThreadPool(threads, DaemonThreadFactories.named("handshake"));
        loops.forEach(this::probeLag);
    }

    /** Returns a host on the next event loop. */
    public FleetHost newHost(int index) {
        return new FleetHost(index, loops.next(), handshakes, sockets);
    }

    FleetSockets sockets() {
        return sockets;
    }

    /** Returns the longest delay of a timer or a TLS handshake within the generator since the previous call. */
    public Duration drainMaxLag() {
        return Duration.ofNanos(maxLagNanos.getThenReset());
    }

    /** Like {@link #drainMaxLag}, without a reset. */
    Duration maxLag() {
        return Duration.ofNanos(maxLagNanos.get());
    }

    @Override
    public void close() {
        loops.shutdownGracefully(50, 2_000, TimeUnit.MILLISECONDS).awaitUninterruptibly();
        handshakes.shutdownNow();
    }

    private void probeLag(EventExecutor loop) {
        long dueNanos = System.nanoTime() + LAG_PROBE_NANOS;
        var unused = loop.schedule(
                () -> {
                    handshakes.execute(() -> maxLagNanos.accumulate(System.nanoTime() - dueNanos));
                    probeLag(loop);
                },
                LAG_PROBE_NANOS,
                TimeUnit.NANOSECONDS);
    }
}
