package io.serviceregistry.node.testkit;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs blocking steps concurrently. Stopping a node waits for about a second, so a cluster stops much faster this way. */
public final class Concurrently {
    private Concurrently() {}

    /**
     * Applies the action to each item on a thread of its own, and returns when all have finished.
     *
     * @throws java.util.concurrent.CompletionException if an action failed; the other actions still run to completion
     */
    public static <T> void forEach(Collection<T> items, Consumer<? super T> action) {
        CompletableFuture<?>[] running = items.stream()
                .map(item -> CompletableFuture.runAsync(() -> action.accept(item), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(running).join();
    }
}
