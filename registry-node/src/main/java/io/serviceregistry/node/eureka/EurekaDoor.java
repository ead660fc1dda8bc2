package io.serviceregistry.node.eureka;

import io.serviceregistry.node.config.ServerUrl;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.http.HttpRoutes;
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
public final class EurekaDoor implements Door {
    /** The interval between replication rounds, equal to Eureka's own batching delay. */
    private static final long TURN_MILLIS = 500;

    private final LocalSide local;
    private final List<PeerLink> links;
    private final ExecutorService lists;
    private final ScheduledExecutorService turns;

    /** Creates the server without starting any threads. */
    public EurekaDoor(List<ServerUrl> peers, LocalSide local, ThreadFactory threads) {
        this.local = local;
        this.links = peers.stream()
                .map(url -> new PeerLink(new EurekaPeer(url), local))
                .toList();
        this.lists = Executors.newSingleThreadExecutor(threads); // queues one task per distinct fetch
        this.turns = Executors.newScheduledThreadPool(links.size(), threads);
    }

    /** Returns the routes for an HTTP server. Request bodies are parsed on the given executor. */
    public HttpRoutes routes(Executor bodies) {
        return new EurekaRoutes(local, errand -> links.forEach(link -> link.tell(errand)), bodies, lists);
    }

    @Override
    public void start() {
        for (PeerLink link : links) {
            var unused = turns.scheduleWithFixedDelay(link::turn, TURN_MILLIS, TURN_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void stopTaking() {
        turns.shutdownNow();
    }

    @Override
    public void close(Duration bound) {
        turns.shutdownNow();
        lists.shutdownNow();
    }
}
