package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.replication.EventLoopLookup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Calls that complete together, grouped by the thread that completes them: one task for each {@linkplain EventLoopLookup event loop}, and one
 * on the pool for all other calls. Not thread-safe.
 */
public final class CompletionBatch<T> {
    /** Further calls go to the pool, so that a backlog does not keep an event loop from reading renewals. */
    public static final int MAX_PER_LOOP = 256;

    private final Executor pool;
    private final Map<Executor, List<T>> groups = new LinkedHashMap<>(4);

    public CompletionBatch(Executor pool) {
        this.pool = pool;
    }

    /** Returns a batch of the indexes of {@code writes}, grouped by the event loop of each write. */
    static CompletionBatch<Integer> ofWrites(List<PendingWrite> writes, Executor pool) {
        CompletionBatch<Integer> batch = new CompletionBatch<>(pool);
        for (int i = 0; i < writes.size(); i++) {
            batch.add(i, writes.get(i).loop());
        }
        return batch;
    }

    /** Adds a call, and returns true if it is the first of its group. */
    public boolean add(T call, @Nullable Executor loop) {
        List<T> group = group(loop == null ? pool : loop);
        if (group.size() >= MAX_PER_LOOP) {
            group = group(pool);
        }
        group.add(call);
        return group.size() == 1;
    }

    public boolean allMatch(Predicate<T> condition) {
        for (List<T> group : groups.values()) {
            for (T call : group) {
                if (!condition.test(call)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Runs {@code completion} for each call on the thread of its group. No call may be added afterwards. */
    void complete(Consumer<T> completion) {
        complete(completion, null);
    }

    /**
     * Completes all calls and runs {@code next} once per group. An event loop runs {@code next} after writing its responses. The pool runs
     * it first, because its continuations may be slow.
     */
    @SuppressWarnings("ReferenceEquality") // executors are compared by identity
    public void complete(Consumer<T> completion, @Nullable Runnable next) {
        groups.forEach((executor, calls) -> executor.execute(() -> {
            if (next != null && executor == pool) {
                next.run();
            }
            calls.forEach(completion);
            if (next != null && executor != pool) {
                executor.execute(next);
            }
        }));
    }

    private List<T> group(Executor executor) {
        return groups.computeIfAbsent(executor, first -> new ArrayList<>());
    }
}
