package io.serviceregistry.cli.kubernetes.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.internal.ExponentialDelay;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Lists and watches one kind of object into the cache, on one thread, until that thread is interrupted.
 *
 * <p>A failure never changes the cache, and is always followed by a new list. After a restore of etcd, the API server accepts a watch from
 * a resource version that it has not reached, and sends nothing. For the same reason the objects are also listed periodically.
 */
public final class KubeResourceWatcher implements Runnable {
    private static final Duration FIRST_RETRY_DELAY = Duration.ofMillis(250);

    /** The interval between lists, the duration of one watch request, and the longest delay between attempts. */
    public record Timing(Duration relistInterval, Duration watchTimeout, Duration maxRetryDelay) {}

    /** Receives the state of the watcher, on its thread. */
    public interface Listener {
        /** Called when the cache is complete and a watch keeps it current. */
        void connected();

        /** Called when the watch has ended, even without a failure. The cache may miss events until the next list is complete. */
        void relisting();

        void disconnected(String reason);

        /** Called for an object that has no valid name. */
        void skipped(String problem);
    }

    private final KubeApiClient api;
    private final KubeResource resource;
    private final String namespace;
    private final KubeObjectCache cache;
    private final Timing timing;
    private final CliClock clock;
    private final Listener listener;
    private String resourceVersion = "";

    public KubeResourceWatcher(
            KubeApiClient api,
            KubeResource resource,
            String namespace,
            KubeObjectCache cache,
            Timing timing,
            CliClock clock,
            Listener listener) {
        this.api = api;
        this.resource = resource;
        this.namespace = namespace;
        this.cache = cache;
        this.timing = timing;
        this.clock = clock;
        this.listener = listener;
    }

    @Override
    public void run() {
        long maxDelayNanos = timing.maxRetryDelay().toNanos();
        int failures = 0;
        try {
            while (!Thread.currentThread().isInterrupted()) {
                long startedNanos = clock.monotonicNanos();
                boolean listIsDue = attempt();
                listener.relisting();
                if (listIsDue) {
                    failures = 0;
                    continue;
                }
                failures = clock.monotonicNanos() - startedNanos < maxDelayNanos ? failures + 1 : 1;
                long delayNanos = ExponentialDelay.nanos(FIRST_RETRY_DELAY.toNanos(), failures - 1, maxDelayNanos);
                clock.sleep(Duration.ofNanos(delayNanos));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Lists once and then watches. Returns true if that lasted until the next list is due. */
    private boolean attempt() {
        boolean listed = false;
        try {
            KubeApiClient.Listing listing = api.list(resource, namespace, "", listener::skipped);
            cache.replace(resource, namespace, listing.objects());
            resourceVersion = listing.resourceVersion();
            listed = true;
            return watchUntil(clock.monotonicNanos() + timing.relistInterval().toNanos());
        } catch (IOException e) {
            // An expired watch is routine. An expired continue token is a failure, because the list may never complete.
            boolean expired =
                    listed && e instanceof KubeStatusException status && status.code() == KubeStatusException.GONE;
            if (!expired && !Thread.currentThread().isInterrupted()) {
                listener.disconnected(resource.describeReadFailure(namespace, e));
            }
            return false;
        }
    }

    private boolean watchUntil(long relistAtNanos) throws IOException {
        for (long nowNanos = clock.monotonicNanos(); relistAtNanos - nowNanos > 0; nowNanos = clock.monotonicNanos()) {
            long nanos = Math.min(timing.watchTimeout().toNanos(), relistAtNanos - nowNanos);
            long seconds = Math.max(1, Duration.ofNanos(nanos).plusMillis(500).toSeconds());
            api.watch(resource, namespace, resourceVersion, seconds, new EventHandler());
            if (clock.monotonicNanos() - nowNanos < TimeUnit.SECONDS.toNanos(seconds) / 2) {
                return false; // closed early, as by a server that shuts down
            }
        }
        return true;
    }

    private final class EventHandler implements KubeApiClient.WatchHandler {
        @Override
        public void opened() {
            listener.connected();
        }

        @Override
        public void event(String type, JsonNode json) throws IOException {
            switch (type) {
                case "ADDED", "MODIFIED" ->
                    resource.read(json, listener::skipped)
                            .ifPresent(object -> cache.update(resource, object.name(), object));
                case "DELETED" ->
                    resource.read(json, listener::skipped)
                            .ifPresent(object -> cache.update(resource, object.name(), null));
                case "BOOKMARK" -> {}
                default -> throw new IOException("the response contains something other than watch events");
            }
            String version = json.at("/metadata/resourceVersion").asText("");
            resourceVersion = version.isEmpty() ? resourceVersion : version;
        }
    }
}
