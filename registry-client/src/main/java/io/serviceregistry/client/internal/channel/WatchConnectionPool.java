package io.serviceregistry.client.internal.channel;

import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A pool of connections used only for watches, so that a watch waiting for a stream slot cannot delay calls or renewals. Opens as many
 * connections per node as its watches need.
 *
 * <p>A server announces its stream limit in its HTTP/2 settings, but gRPC does not expose it and silently queues excess streams forever.
 * Each connection therefore gets only as many streams as any server should allow. A stream that is queued anyway moves to another
 * connection and marks this one as full.
 *
 * <p>Confined to one thread.
 */
final class WatchConnectionPool {

    /** Maximum number of streams per connection. RFC 9113, section 6.5.2, recommends that servers allow at least 100. */
    static final int MAX_STREAMS = 100;

    private final NodeChannelPool channels;
    private final Map<String, List<Connection>> byNode = new HashMap<>();

    WatchConnectionPool(NodeChannelPool channels) {
        this.channels = channels;
    }

    /**
     * Acquires a stream slot on a connection to a node. Returns null if the client is closed.
     *
     * @throws IllegalArgumentException if the address is invalid
     */
    @Nullable
    Connection acquireSlot(String node) {
        List<Connection> all = byNode.getOrDefault(node, List.of());
        for (Connection connection : all) {
            if (connection.streams < connection.capacity) {
                connection.streams++;
                return connection;
            }
        }
        ManagedChannel channel = channels.openDedicated(node);
        if (channel == null) {
            return null;
        }
        Connection connection = new Connection(node, channel);
        byNode.computeIfAbsent(node, unused -> new ArrayList<>()).add(connection);
        return connection;
    }

    /** A pooled connection. It is created with one slot in use, and closed when its last slot is released. */
    final class Connection {
        private final String node;
        private final ManagedChannel channel;
        private int streams = 1;
        private int capacity = MAX_STREAMS;

        private Connection(String node, ManagedChannel channel) {
            this.node = node;
            this.channel = channel;
        }

        ManagedChannel channel() {
            return NodeChannelPool.resetBackoffIfFailed(channel);
        }

        /** Releases the slot of a closed stream. */
        void releaseSlot() {
            streams--;
            if (streams == 0) {
                byNode.computeIfPresent(node, (unused, all) -> {
                    all.remove(this);
                    return all.isEmpty() ? null : all;
                });
                channels.release(channel);
            }
        }

        /** Releases the slot of a stream that gRPC queued, and lowers the connection's capacity to the remaining streams. */
        void markFull() {
            capacity = streams - 1;
            releaseSlot();
        }
    }
}
