package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.common.ChangeTopic;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The requests that wait on this node for a change of a lock, session or key. A change wakes only the requests of its own topic, so
 * releasing a lock wakes one of its waiters. Thread-safe, never blocks.
 *
 * <p>Waiters are woken by one task at a time, which handles all changes since the previous task together. Many watches of a busy prefix
 * therefore occupy one thread of the executor, which also serves the watches of services, and cause no backlog of tasks.
 */
public final class TopicWaiters {
    /** Maximum number of waiting requests. Each uses about a kilobyte, apart from its call. */
    public static final int MAX_WAITERS = 50_000;

    private final Executor executor;
    private final LongAdder wakeups = new LongAdder();

    /** The waiters by the path of their topic. Guarded by {@code index}. */
    private final NavigableMap<String, Set<CompletableFuture<Void>>> byPath = new TreeMap<>();

    /** A displaced request ends early without a change. */
    private final FairSlotPool<CompletableFuture<Void>> slots =
            new FairSlotPool<>(MAX_WAITERS, displaced -> execute(() -> displaced.complete(null)));

    private final WaiterIndex<String> index = new WaiterIndex<>(slots, byPath);

    /** The published topics whose waiters have not been woken yet. */
    private final Queue<List<ChangeTopic>> pending = new ConcurrentLinkedQueue<>();

    /** The number of lists that are pending or being handled. A task is scheduled or running while it is not 0. */
    private final AtomicInteger pendingCount = new AtomicInteger();

    /** Creates an empty set of waiters, which are woken on {@code executor}. */
    public TopicWaiters(Executor executor) {
        this.executor = executor;
    }

    /**
     * Returns a future that completes at the next change of a topic, or empty if all slots are in use and the caller has its fair share.
     * The caller must complete or cancel the future if it stops waiting, and must check the state after this call, not before.
     */
    public Optional<CompletableFuture<Void>> await(String caller, ChangeTopic topic) {
        return index.add(caller, topic.path());
    }

    /** Wakes the waiters of the given topics. Called on the apply thread, after the changes have become readable. */
    public void publish(List<ChangeTopic> topics) {
        if (size() > 0) {
            pending.add(topics);
            if (pendingCount.getAndIncrement() == 0) {
                execute(this::wakePending);
            }
        }
    }

    /** Wakes all waiters, because the state was replaced or the node is stopping. */
    public void wakeAll() {
        if (size() > 0) {
            execute(() -> wake(index.keys().stream()));
        }
    }

    /** Returns the number of waiting requests. */
    public int size() {
        return slots.size();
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

    private void wakePending() {
        int count = pendingCount.get();
        Set<ChangeTopic> topics = new LinkedHashSet<>();
        for (int i = 0; i < count; i++) {
            topics.addAll(pending.remove());
        }
        wake(topics.stream()
                .flatMap(topic -> awaitedPrefixesOf(topic.path()).stream())
                .distinct());
        if (pendingCount.addAndGet(-count) > 0) {
            execute(this::wakePending);
        }
    }

    private void wake(Stream<String> paths) {
        // Collects all waiters first, so that a caller that polls again at once is not woken again by the same batch.
        var waiters = paths.flatMap(path -> index.waitersOf(path).stream()).toList();
        wakeups.add(waiters.size());
        waiters.forEach(waiter -> waiter.complete(null));
    }

    /** Returns the prefixes of a path that have waiters. Each step shortens the part of the path that can still match. */
    private List<String> awaitedPrefixesOf(String path) {
        List<String> found = new ArrayList<>();
        synchronized (index) {
            String candidate = byPath.floorKey(path);
            while (candidate != null) {
                if (path.startsWith(candidate)) {
                    found.add(candidate);
                    candidate = byPath.lowerKey(candidate);
                } else {
                    candidate = byPath.floorKey(
                            path.substring(0, Arrays.mismatch(path.toCharArray(), candidate.toCharArray())));
                }
            }
        }
        return found;
    }
}
