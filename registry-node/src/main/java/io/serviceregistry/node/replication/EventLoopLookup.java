package io.serviceregistry.node.replication;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Finds the network event loop of the calling thread. A read or write that starts on an event loop is completed on the same loop, which
 * sends the response without another hand-off, so continuations must be short. Thread-safe, never blocks.
 */
@FunctionalInterface
public interface EventLoopLookup {
    /** A lookup that never finds an event loop, for callers that have none. */
    EventLoopLookup NONE = () -> null;

    /** Returns the event loop of the calling thread, always as the same object, or null if the thread is not an event loop. */
    @Nullable
    Executor current();
}
