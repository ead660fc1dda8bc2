package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.common.ChangeTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;

/**
 * The requests that wait on this node for a change of a lock, session or key. A change wakes only the requests of its own topic, so
 * releasing a lock wakes one of its waiters. Thread-safe, never blocks.
 */
public final class TopicWaiters {
    /** Maximum number of waiting requests. Each uses about a kilobyte, apart from its call. */
    public static final int MAX_WAITERS = 50_000;

    private final Executor executor;
    private final LongAdder wakeups = new LongAdder();

    /** The waiters by the path of their topic. Guarded by this. */
    private final NavigableMap<String, Set<CompletableFuture<Void>>> byPath = new TreeMap<>();

    private volatile int size;

    /** Creates an empty set of waiters, which are woken on {@code executor}. */
    public TopicWaiters(Executor executor) {
        this.executor = executor;
    }

    /**
     * Returns a future that completes at the next change of a topic, or empty if too many requests wait. The caller must complete or
     * cancel the future if it stops waiting, and must check the state after this call, not before.
     */
    public Optional<CompletableFuture<Void>> await(ChangeTopic topic) {
        CompletableFuture<Void> changed = new CompletableFuture<>();
        synchronized (this) {
            if (size >= MAX_WAITERS) {
                return Optional.empty();
            }
            byPath.computeIfAbsent(topic.path(), path -> new LinkedHashSet<>()).add(changed);
            size = size + 1;
        }
        var unused = changed.whenComplete((done, failure) -> remove(topic.path(), changed));
        return Optional.of(changed);
    }

    /** Wakes the waiters of the given topics. Called on the apply thread, after the changes have become readable. */
    public void publish(List<ChangeTopic> topics) {
        if (size > 0) {
            execute(() -> topics.forEach(topic -> wake(waitersOf(topic.path()))));
        }
    }

    /** Wakes all waiters, because the state was replaced or the node is stopping. */
    public void wakeAll() {
        if (size > 0) {
            execute(() -> wake(all()));
        }
    }

    /** Returns the number of waiting requests. */
    public int size() {
        return size;
    }

    /** Returns the number of requests that were woken since this node started, without those that timed out. */
    public long wakeups() {
        return wakeups.sum();
    }

    private void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            // The node is stopping, and has closed its calls.
        }
    }

    private void wake(List<CompletableFuture<Void>> waiters) {
        wakeups.add(waiters.size());
        waiters.forEach(waiter -> waiter.complete(null));
    }

    private synchronized List<CompletableFuture<Void>> all() {
        return byPath.values().stream().flatMap(Set::stream).toList();
    }

    /** Returns the waiters whose paths are prefixes of a path. Each step shortens the part of the path that can still match. */
    private synchronized List<CompletableFuture<Void>> waitersOf(String path) {
        List<CompletableFuture<Void>> found = new ArrayList<>();
        var entry = byPath.floorEntry(path);
        while (entry != null) {
            String candidate = entry.getKey();
            if (path.startsWith(candidate)) {
                found.addAll(entry.getValue());
                entry = byPath.lowerEntry(candidate);
            } else {
                entry = byPath.floorEntry(
                        path.substring(0, Arrays.mismatch(path.toCharArray(), candidate.toCharArray())));
            }
        }
        return found;
    }

    private synchronized void remove(String path, CompletableFuture<Void> waiter) {
        byPath.computeIfPresent(path, (same, waiters) -> waiters.remove(waiter) && waiters.isEmpty() ? null : waiters);
        size = size - 1;
    }
}
