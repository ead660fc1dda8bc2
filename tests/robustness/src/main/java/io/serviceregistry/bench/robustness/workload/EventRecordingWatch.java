package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.load.ClientCredentials;
import io.serviceregistry.bench.robustness.checker.DeliveredWatchUpdate;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.random.RandomGenerator;

/** An unfiltered watch that records its events, so that a node's instances can be reconstructed at any later revision. Not thread-safe. */
public final class EventRecordingWatch implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final SingleNodeClient node;
    private final WatchUpdateCollector received = new WatchUpdateCollector(new ConcurrentHashMap<>());
    private final ResumingWatcher watcher;

    public EventRecordingWatch(String address, RandomGenerator random) {
        node = new SingleNodeClient("source", address, ClientCredentials.NONE, timer);
        WatchRequest everything = WatchRequest.newBuilder()
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .build();
        watcher = new ResumingWatcher(everything, () -> node, timer, new Random(random.nextLong()), received);
        watcher.open();
    }

    /** Returns true if the watch has synced and has received all events up to {@code revision}. */
    public boolean hasReached(long revision) {
        return watcher.position() > 0 && watcher.position() >= revision;
    }

    /**
     * Returns the instances at a revision that the watch has reached, or empty if that revision was skipped by a coalesced step or a
     * resync.
     */
    public Optional<Map<InstanceKey, Instance>> at(long revision) {
        Map<InstanceKey, Instance> content = new HashMap<>();
        for (DeliveredWatchUpdate step : received.steps()) {
            if (step instanceof DeliveredWatchUpdate.Synced synced) {
                if (synced.toRevision() > revision) {
                    return Optional.empty();
                }
                content.clear();
                content.putAll(synced.instances());
            } else if (step instanceof DeliveredWatchUpdate.Changed changed && changed.fromRevision() < revision) {
                if (changed.coalesced() && changed.toRevision() > revision) {
                    return Optional.empty();
                }
                apply(changed.events(), revision, content);
            }
        }
        return Optional.of(content);
    }

    private static void apply(List<WatchEvent> events, long revision, Map<InstanceKey, Instance> content) {
        for (WatchEvent event : events) {
            if (event.getRevision() > revision) {
                return;
            }
            if (event.hasInstance()) {
                content.put(event.getKey(), event.getInstance());
            } else {
                content.remove(event.getKey());
            }
        }
    }

    @Override
    public void close() {
        watcher.stop();
        timer.shutdownNow();
        node.close();
    }
}
