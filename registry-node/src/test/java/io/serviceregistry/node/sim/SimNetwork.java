package io.serviceregistry.node.sim;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The simulated network between nodes. It delays, reorders and drops messages, and can partition each direction of a link separately. */
final class SimNetwork {
    private final SimWorld world;
    private final Set<String> cut = new TreeSet<>();
    private boolean lossy;
    private long losslessSinceNanos;

    SimNetwork(SimWorld world) {
        this.world = world;
    }

    /** Blocks messages in one direction of a link. */
    void cut(SimNode from, SimNode to) {
        cut.add(link(from, to));
        from.disturb();
        to.disturb();
    }

    /** Removes all partitions and stops random message loss. */
    void heal(Iterable<SimNode> nodes) {
        cut.clear();
        if (lossy) {
            lossy = false;
            losslessSinceNanos = world.nowNanos();
        }
        nodes.forEach(SimNode::disturb);
    }

    /** Starts to drop or delay a random share of all messages. */
    void makeLossy(Iterable<SimNode> nodes) {
        lossy = true;
        nodes.forEach(SimNode::disturb);
    }

    boolean isLossy() {
        return lossy;
    }

    /** Returns true if random message loss has been off since the given time. */
    boolean isLosslessSince(long nanos) {
        return !lossy && losslessSinceNanos <= nanos;
    }

    /** Returns true if the link between two nodes works in both directions. */
    boolean connects(SimNode a, SimNode b) {
        return a == b || (!cut.contains(link(a, b)) && !cut.contains(link(b, a)));
    }

    /** Sends a message: runs {@code receive} on the target node after a delay, unless the message is lost. */
    void send(SimNode from, SimNode to, Runnable receive) {
        if (cut.contains(link(from, to)) || (lossy && world.below(100) < 20)) {
            return;
        }
        // A message that is already in flight is delivered even if the link is partitioned meanwhile.
        world.after(delayNanos(), to, receive);
    }

    /** Sends a request to another node. The future fails if no response arrives within the timeout. */
    <T> CompletableFuture<T> call(
            SimNode from, SimNode to, long timeoutNanos, Function<SimNode, CompletableFuture<T>> handler) {
        CompletableFuture<T> done = new CompletableFuture<>();
        world.after(timeoutNanos, from, () -> {
            if (!done.isDone()) {
                done.completeExceptionally(new TimeoutException("no answer"));
            }
        });
        send(from, to, () -> {
            var unused = handler.apply(to)
                    .whenComplete((response, failure) -> send(to, from, () -> {
                        if (failure == null) {
                            done.complete(response);
                        } else {
                            done.completeExceptionally(failure);
                        }
                    }));
        });
        return done;
    }

    private long delayNanos() {
        if (lossy && world.oneIn(5)) {
            return world.between(5, 400);
        }
        return world.oneIn(50) ? world.between(2, 25) : world.between(0, 3);
    }

    private static String link(SimNode from, SimNode to) {
        return from.id() + '>' + to.id();
    }
}
