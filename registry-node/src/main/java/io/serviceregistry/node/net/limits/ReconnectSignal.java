package io.serviceregistry.node.net.limits;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Ends the waiting queries and watches of one connection when the {@link ReconnectPolicy} sends its client away. Unlike a future, it retains
 * nothing of a wait that has ended, because a connection may serve millions. Thread-safe and non-blocking.
 */
public final class ReconnectSignal {
    /** The signal of a caller that is never sent away. */
    public static final ReconnectSignal NEVER = new ReconnectSignal();

    /** The reason that an isolated node gives to a watcher. */
    public static final String REASON = "the node is cut off from the cluster; reconnect to reach another node";

    /** Why a client is sent away. */
    public enum Cause {
        ISOLATED,
        STOPPING
    }

    private final Set<CompletableFuture<Void>> waits = ConcurrentHashMap.newKeySet(1);
    private volatile @Nullable Cause cause;

    ReconnectSignal() {}

    public boolean isRaised() {
        return cause != null;
    }

    public boolean isRaisedBy(Cause expected) {
        return cause == expected;
    }

    /** Completes {@code wait} once the signal is raised. The caller must complete or cancel it if the wait ends for another reason. */
    public void completeWhenRaised(CompletableFuture<Void> wait) {
        if (equals(NEVER)) {
            return;
        }
        waits.add(wait);
        var unused = wait.handle((done, failure) -> waits.remove(wait));
        if (isRaised()) {
            wait.complete(null);
        }
    }

    void raise(Cause by) {
        cause = by;
        waits.forEach(wait -> wait.complete(null));
    }
}
