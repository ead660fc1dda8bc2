package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.protocol.common.ProtocolServer;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.sync.eureka.EurekaPeerClient;
import io.serviceregistry.node.sync.eureka.EurekaPeerReplicator;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * Provides the routes of the Eureka-compatible API and owns its threads: one that encodes responses, and one per Eureka peer, so that a
 * slow peer delays nothing else.
 */
public final class EurekaApiServer implements ProtocolServer {
    /** The interval between replication rounds, equal to Eureka's own batching delay. */
    private static final long SYNC_INTERVAL_MILLIS = 500;

    private final EurekaContext context;
    private final List<EurekaPeerReplicator> replicators;
    private final ExecutorService encoderThread;
    private final ScheduledExecutorService syncThreads;

    /** Creates the server without starting any threads. */
    public EurekaApiServer(List<ServerUrl> peers, EurekaContext context, ThreadFactory threads) {
        this.context = context;
        this.replicators = peers.stream()
                .map(url -> new EurekaPeerReplicator(new EurekaPeerClient(url), context))
                .toList();
        this.encoderThread = Executors.newSingleThreadExecutor(threads); // queues one task per distinct fetch
        this.syncThreads = Executors.newScheduledThreadPool(replicators.size(), threads);
    }

    /** Returns the routes for an HTTP server. Request bodies are parsed on the given executor. */
    public HttpRoutes routes(Executor bodyExecutor) {
        return new EurekaRoutes(
                context,
                instance -> replicators.forEach(replicator -> replicator.forward(instance)),
                bodyExecutor,
                encoderThread);
    }

    @Override
    public void start() {
        for (EurekaPeerReplicator replicator : replicators) {
            var unused = syncThreads.scheduleWithFixedDelay(
                    replicator::runRound, SYNC_INTERVAL_MILLIS, SYNC_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void prepareToStop() {
        syncThreads.shutdownNow();
    }

    @Override
    public void close(Duration timeout) {
        syncThreads.shutdownNow();
        encoderThread.shutdownNow();
    }
}
