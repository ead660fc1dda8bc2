package io.serviceregistry.node.sim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/** Simulated calls from clients to nodes. The client links never fail, but the node may be down, paused or partitioned. */
final class SimClientCalls {
    private final SimCluster cluster;
    private final SimWorld world;

    SimClientCalls(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
    }

    /** Calls a node, and invokes exactly one of the two callbacks, once. */
    <T> void call(
            SimNode node,
            long timeoutNanos,
            Function<SimNode, CompletableFuture<T>> handler,
            Consumer<T> onResponse,
            Consumer<Throwable> onFailure) {
        AtomicBoolean done = new AtomicBoolean();
        Consumer<Throwable> fail = failure -> {
            if (!done.getAndSet(true)) {
                onFailure.accept(failure);
            }
        };
        world.after(timeoutNanos, () -> {
            if (!done.get()) {
                fail.accept(new TimeoutException("no answer"));
            }
        });
        if (!node.isUp()) {
            world.after(world.between(0, 3), () -> fail.accept(new IllegalStateException("connection refused")));
            return;
        }
        Runnable call = () -> {
            var unused = handler.apply(node)
                    .whenComplete((response, failure) -> world.after(world.between(0, 3), () -> {
                        if (failure != null) {
                            fail.accept(failure instanceof CompletionException ? failure.getCause() : failure);
                        } else if (!done.getAndSet(true)) {
                            onResponse.accept(response);
                        }
                    }));
        };
        world.after(world.between(0, 3), node, () -> node.executeClientCall(call));
    }

    /** Returns the node that a client tries after the given one, in round-robin order. */
    SimNode nextNode(SimNode node) {
        int at = cluster.clientNodes().indexOf(node);
        return cluster.clientNodes().get((at + 1) % cluster.clientNodes().size());
    }
}
