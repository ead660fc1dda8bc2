package io.serviceregistry.node.consul;

import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.watch.FairShare;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tracks the Consul blocking queries that wait on this node. They use no threads, and queries with the same topic and index are checked
 * together. Thread-safe.
 */
final class Waits {
    private record Wait(Topic topic, long index) {
        boolean isOver(Catalog catalog) {
            return topic.unchangedSince(catalog) > index;
        }
    }

    private final int max;
    private final FairShare<CompletableFuture<Void>> slots;
    private final Map<Wait, Set<CompletableFuture<Void>>> waiting = new HashMap<>();
    private long lookedAtRevision = -1;
    private boolean stopped;

    Waits(int max) {
        this.max = max;
        this.slots = new FairShare<>(max, displaced -> displaced.completeExceptionally(full()));
    }

    /**
     * Returns a future that completes when the topic changes after the index. The caller must complete or cancel it on a timeout.
     *
     * @param current returns the newest catalog, or empty if the node's state is unusable
     */
    CompletableFuture<Void> add(String caller, Topic topic, long index, Supplier<Optional<Catalog>> current) {
        Wait wait = new Wait(topic, index);
        CompletableFuture<Void> woken = new CompletableFuture<>();
        if (!slots.tryAdd(caller, woken)) {
            throw full();
        }
        synchronized (this) {
            if (stopped) {
                woken.completeExceptionally(AdmissionControl.stopping());
            }
            waiting.computeIfAbsent(wait, any -> new HashSet<>()).add(woken);
        }
        var unused = woken.whenComplete((done, failure) -> {
            slots.remove(caller, woken);
            remove(wait, woken);
        });
        // A change after the caller's read may have been processed before this query was added.
        if (current.get().map(wait::isOver).orElse(true)) {
            woken.complete(null);
        }
        return woken;
    }

    private Refusal full() {
        return new Refusal(429, "Too many blocking queries on this node; the limit is " + max);
    }

    void wake(Catalog catalog) {
        toLookAt(catalog.revision()).stream()
                .filter(wait -> wait.isOver(catalog))
                .forEach(this::end);
    }

    /** Wakes all blocking queries. Each repeats admission control, which fails it if the node has stopped serving. */
    void wakeAll() {
        all().forEach(this::end);
    }

    void stop() {
        synchronized (this) {
            stopped = true;
        }
        wakeAll();
    }

    int count() {
        return slots.size();
    }

    private void end(Wait wait) {
        waitersFor(wait).forEach(woken -> woken.complete(null));
    }

    private synchronized List<Wait> toLookAt(long revision) {
        boolean news = revision != lookedAtRevision;
        lookedAtRevision = revision;
        return news ? all() : List.of();
    }

    private synchronized List<Wait> all() {
        return List.copyOf(waiting.keySet());
    }

    private synchronized List<CompletableFuture<Void>> waitersFor(Wait wait) {
        return List.copyOf(waiting.getOrDefault(wait, Set.of()));
    }

    private synchronized void remove(Wait wait, CompletableFuture<Void> woken) {
        waiting.computeIfPresent(wait, (any, all) -> all.remove(woken) && all.isEmpty() ? null : all);
    }
}
