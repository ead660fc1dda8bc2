package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

/** Provides the routes of the Eureka-compatible API, and owns the thread that encodes their responses. */
public final class EurekaApiServer implements ProtocolServer {
    /** The header that marks a request as replication. A Eureka server does not replicate such a request further. */
    public static final String REPLICATION_HEADER = "x-netflix-discovery-replication";

    private final EurekaContext context;
    private final ExecutorService encoderThread;

    public EurekaApiServer(EurekaContext context, ThreadFactory threads) {
        this.context = context;
        this.encoderThread = Executors.newSingleThreadExecutor(threads); // queues one task per distinct fetch
    }

    /** Returns the routes for an HTTP server. Request bodies are parsed on the given executor. */
    public HttpRoutes routes(Consumer<EurekaListEntry> forwardToPeers, Executor bodyExecutor) {
        return new EurekaRoutes(context, forwardToPeers, bodyExecutor, encoderThread);
    }

    @Override
    public void start() {}

    @Override
    public void close(Duration timeout) {
        encoderThread.shutdownNow();
    }
}
