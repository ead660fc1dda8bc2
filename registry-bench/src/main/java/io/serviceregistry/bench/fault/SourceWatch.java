package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.WatchStep;
import io.serviceregistry.bench.load.Credentials;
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

/** An unfiltered watch that records its events, so that a node's instances can be reconstructed at any later revision. Not thread-safe. */
final class SourceWatch implements AutoCloseable {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final NodeCalls node;
    private final ToldSteps told = new ToldSteps(new ConcurrentHashMap<>());
    private final Watcher watcher;

    /** Starts watching the node at the given address. */
    SourceWatch(String address, Random random) {
        node = new NodeCalls("source", address, Credentials.NONE, timer);
        WatchRequest everything = WatchRequest.newBuilder()
                .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                .build();
        watcher = new Watcher(everything, () -> node, timer, new Random(random.nextLong()), told);
        watcher.open();
    }

    /** Returns true if the watch has synced and has received all events up to {@code revision}. */
    boolean hasCome(long revision) {
        return watcher.position() > 0 && watcher.position() >= revision;
    }

    /**
     * Returns the instances at a revision that the watch has reached, or empty if that revision was skipped by a coalesced step or a
     * resync.
     */
    Optional<Map<InstanceKey, Instance>> at(long revision) {
        Map<InstanceKey, Instance> content = new HashMap<>();
        for (WatchStep step : told.steps()) {
            if (step instanceof WatchStep.Synced synced) {
                if (synced.revision() > revision) {
                    return Optional.empty();
                }
                content.clear();
                content.putAll(synced.instances());
            } else if (step instanceof WatchStep.Changed changed && changed.fromRevision() < revision) {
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
