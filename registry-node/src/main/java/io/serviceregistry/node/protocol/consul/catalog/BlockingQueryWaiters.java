package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.feed.FairSlotPool;
import io.serviceregistry.node.feed.WaiterIndex;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tracks the Consul blocking queries that wait on this node. They use no threads, and queries with the same topic and index are checked
 * together. Thread-safe.
 */
public final class BlockingQueryWaiters {
    private record WaitKey(BlockingQueryTopic topic, long index, long mirrorBuild) {
        boolean hasChanged(ConsulCatalog catalog) {
            // After a mirror is reset, its revisions do not show what has changed.
            return (catalog.build().mirrored() && catalog.build().number() != mirrorBuild)
                    || topic.unchangedSince(catalog) > index
                    || topic.isInRemoteHome(catalog);
        }
    }

    private final int max;
    private final FairSlotPool<CompletableFuture<Void>> slots;
    private final WaiterIndex<WaitKey> waiting;
    private long checkedRevision = -1;
    private long checkedBuild;
    private volatile boolean stopped;

    public BlockingQueryWaiters(int max) {
        this(max, new FairSlotPool<>(max, displaced -> displaced.completeExceptionally(limitExceeded(max))));
    }

    private BlockingQueryWaiters(int max, FairSlotPool<CompletableFuture<Void>> slots) {
        this.max = max;
        this.slots = slots;
        this.waiting = new WaiterIndex<>(slots, new HashMap<>());
    }

    /** Returns the waiters for another catalog, which count against the same limit. */
    public BlockingQueryWaiters sibling() {
        return new BlockingQueryWaiters(max, slots);
    }

    /**
     * Returns a future that completes when the topic changes after the index. The caller must complete or cancel it on a timeout.
     *
     * @param current returns the newest catalog, or empty if the node's state is unusable
     */
    public CompletableFuture<Void> add(
            String caller, BlockingQueryTopic topic, long index, Supplier<Optional<ConsulCatalog>> current) {
        return add(caller, topic, index, 0, current);
    }

    /** Like the other {@code add}, for a mirror. The future also completes when the catalog is no longer of the given build. */
    public CompletableFuture<Void> add(
            String caller,
            BlockingQueryTopic topic,
            long index,
            long mirrorBuild,
            Supplier<Optional<ConsulCatalog>> current) {
        WaitKey wait = new WaitKey(topic, index, mirrorBuild);
        CompletableFuture<Void> woken = waiting.add(caller, wait).orElseThrow(() -> limitExceeded(max));
        if (stopped) {
            woken.completeExceptionally(AdmissionControl.stopping());
        }
        // A change after the caller's read may have been processed before this query was added.
        if (current.get().map(wait::hasChanged).orElse(true)) {
            woken.complete(null);
        }
        return woken;
    }

    private static ConsulApiException limitExceeded(int max) {
        return new ConsulApiException(429, "Too many blocking queries on this node; the limit is " + max);
    }

    void wake(ConsulCatalog catalog) {
        keysToCheck(catalog.build().number(), catalog.revision()).stream()
                .filter(wait -> wait.hasChanged(catalog))
                .forEach(this::complete);
    }

    /** Wakes all blocking queries. Each repeats admission control, which fails it if the node has stopped serving. */
    void wakeAll() {
        waiting.keys().forEach(this::complete);
    }

    /** Wakes the queries of the list of Consul nodes, which includes the cluster's members. */
    public void wakeNodeLists() {
        waiting.keys().stream().filter(wait -> wait.topic().listsNodes()).forEach(this::complete);
    }

    public void stop() {
        stopped = true;
        wakeAll();
    }

    public int count() {
        return slots.size();
    }

    private void complete(WaitKey wait) {
        waiting.waitersOf(wait).forEach(woken -> woken.complete(null));
    }

    private synchronized List<WaitKey> keysToCheck(long build, long revision) {
        boolean changed = build != checkedBuild || revision != checkedRevision;
        checkedBuild = build;
        checkedRevision = revision;
        return changed ? waiting.keys() : List.of();
    }
}
