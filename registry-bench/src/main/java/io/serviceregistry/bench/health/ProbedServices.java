package io.serviceregistry.bench.health;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.BitSet;

/** One HTTP server that plays all services, each at a path of its number, and notes the probes. Thread-safe. */
final class ProbedServices implements AutoCloseable {
    private static final int BACKLOG = 4_096;

    private final HttpServer server;
    private final BitSet probed = new BitSet();
    private long probes;

    ProbedServices() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), BACKLOG);
        server.createContext("/", exchange -> {
            note(Integer.parseInt(exchange.getRequestURI().getPath().substring(1)));
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    synchronized long probes() {
        return probes;
    }

    /** How many services have had a probe since {@link #forget}. */
    synchronized int probed() {
        return probed.cardinality();
    }

    synchronized void forget() {
        probed.clear();
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private synchronized void note(int service) {
        probes++;
        probed.set(service);
    }
}
