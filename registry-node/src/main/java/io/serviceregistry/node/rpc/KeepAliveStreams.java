package io.serviceregistry.node.rpc;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open lease renewal streams, so that they can be closed when the node stops. Otherwise the shutdown would wait for them like
 * any other call, and clients would notice it late. Thread-safe.
 */
final class KeepAliveStreams {
    private final Set<KeepAliveStream> open = ConcurrentHashMap.newKeySet();
    private volatile @Nullable RuntimeException ended;

    /** Adds a stream, and closes it at once if the node is already stopping. */
    void opened(KeepAliveStream stream) {
        open.add(stream);
        RuntimeException cause = ended;
        if (cause != null) {
            stream.end(cause);
        }
    }

    void closed(KeepAliveStream stream) {
        open.remove(stream);
    }

    /** Closes all current and future streams with the given error, after their pending responses are sent. */
    void endAll(RuntimeException cause) {
        ended = cause;
        open.forEach(stream -> stream.end(cause));
    }
}
