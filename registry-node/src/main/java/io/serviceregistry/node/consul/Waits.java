package io.serviceregistry.node.consul;

import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.watch.FairShare;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The blocking queries of a node. They have no thread, and all that wait for the same are looked at as one. Thread-safe. */
final class Waits {
    private record Wait(Topic topic, long index) {}

    private final int max;
    private final FairShare<CompletableFuture<Void>> slots;
    private final Map<Wait, Set<CompletableFuture<Void>>> waiting = new HashMap<>();
    private long lookedAtRevision = -1;
    private boolean stopped;

    Waits(int max) {
        this.max = max;
        this.slots = new FairShare<>(max, displaced -> displaced.completeExceptionally(full()));
    }

    /** Completes when the topic changes after {@code seen}. Whoever has waited enough completes or cancels it himself. */
    CompletableFuture<Void> add(String caller, Topic topic, long index, Catalog seen) {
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
            lookedAtRevision = Math.min(lookedAtRevision, seen.revision());
        }
        var unused = woken.whenComplete((done, failure) -> {
            slots.remove(caller, woken);
            remove(wait, woken);
        });
        return woken;
    }

    private Refusal full() {
        return new Refusal(429, "As many blocking queries wait at this node as may: " + max);
    }

    void wake(Catalog catalog) {
        toLookAt(catalog.revision()).stream()
                .filter(wait -> wait.topic().unchangedSince(catalog) > wait.index())
                .forEach(this::end);
    }

    /** Each asks the gate again, and is told there what has happened. */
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
