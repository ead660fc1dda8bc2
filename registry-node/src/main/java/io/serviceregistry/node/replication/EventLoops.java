package io.serviceregistry.node.replication;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Port to the event loops of connections. A read or write that starts on an event loop is completed on the same loop, which then sends
 * the response without another hand-off. Its continuations must therefore be short. Thread-safe, never blocks.
 */
@FunctionalInterface
public interface EventLoops {
    /** For callers without event loops. */
    EventLoops NONE = () -> null;

    /** Returns the event loop of the calling thread, always as the same object, or null if the thread is not an event loop. */
    @Nullable
    Executor current();
}
