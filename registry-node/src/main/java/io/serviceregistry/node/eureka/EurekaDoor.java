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

/** The routes of this door, and the threads behind them: one that encodes answers, and one for each peer, so that none waits for another. */
public final class EurekaDoor implements Door {
    /** Eureka's own batches wait as long. */
    private static final long TURN_MILLIS = 500;

    private final LocalSide local;
    private final List<PeerLink> links;
    private final ExecutorService lists;
    private final ScheduledExecutorService turns;

    /** Starts no thread yet. */
    public EurekaDoor(List<ServerUrl> peers, LocalSide local, ThreadFactory threads) {
        this.local = local;
        this.links = peers.stream()
                .map(url -> new PeerLink(new EurekaPeer(url), local))
                .toList();
        this.lists = Executors.newSingleThreadExecutor(threads); // one task for each distinct fetch
        this.turns = Executors.newScheduledThreadPool(links.size(), threads);
    }

    /** For an HTTP server; bodies are read on the executor. */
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
