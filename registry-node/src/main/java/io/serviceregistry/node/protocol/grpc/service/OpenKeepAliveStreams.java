package io.serviceregistry.node.protocol.grpc.service;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open lease renewal streams, so that they can be closed when the node stops. Otherwise the shutdown would wait for them like
 * any other call, and clients would notice it late. Thread-safe.
 */
final class OpenKeepAliveStreams {
    private final Set<KeepAliveStream> open = ConcurrentHashMap.newKeySet();
    private volatile @Nullable RuntimeException closeCause;

    /** Adds a stream, and closes it at once if the node is already stopping. */
    void add(KeepAliveStream stream) {
        open.add(stream);
        RuntimeException cause = closeCause;
        if (cause != null) {
            stream.closeAfterPending(cause);
        }
    }

    void remove(KeepAliveStream stream) {
        open.remove(stream);
    }

    /** Closes all current and future streams with the given error, after their pending responses are sent. */
    void closeAll(RuntimeException cause) {
        closeCause = cause;
        open.forEach(stream -> stream.closeAfterPending(cause));
    }
}
