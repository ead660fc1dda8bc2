package io.serviceregistry.bench.benchmark.health;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;

/** An HTTP server that simulates all health-checked services, each at the path {@code /<number>}, and counts the probes. Thread-safe. */
public final class ProbeTargetServer implements AutoCloseable {
    private static final int BACKLOG = 4_096;

    private final HttpServer server;
    private final BitSet probed = new BitSet();
    private long probes;
    private volatile CompletableFuture<Boolean> responsive = CompletableFuture.completedFuture(true);

    public ProbeTargetServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), BACKLOG);
        server.createContext("/", exchange -> {
            responsive.join();
            recordProbe(Integer.parseInt(exchange.getRequestURI().getPath().substring(1)));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    public synchronized long probes() {
        return probes;
    }

    /** Returns the number of distinct services probed since the last call of {@link #resetProbed}. */
    synchronized int probed() {
        return probed.cardinality();
    }

    synchronized void resetProbed() {
        probed.clear();
    }

    /** Makes all services unresponsive by blocking the server's only thread. The port stays open. */
    void freeze() {
        responsive = new CompletableFuture<>();
    }

    @Override
    public void close() {
        responsive.complete(true);
        server.stop(0);
    }

    private synchronized void recordProbe(int service) {
        probes++;
        probed.set(service);
    }
}
