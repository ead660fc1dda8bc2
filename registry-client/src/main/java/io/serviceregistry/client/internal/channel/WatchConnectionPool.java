package io.serviceregistry.client.internal.channel;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Assigns watches to connections. The first watches of a node share the connection of calls and renewals, and use at most half of the
 * streams that the node allows on it. An unread watch does not delay the other streams, because gRPC applies backpressure to each stream
 * and always refills the connection's window.
 *
 * <p>Further watches get dedicated connections. gRPC silently queues the streams that exceed a server's limit, so a queued stream moves to
 * another connection and marks this one as full.
 *
 * <p>Confined to one thread.
 */
final class WatchConnectionPool {

    /** Maximum number of watches per connection. RFC 9113, section 6.5.2, recommends that servers allow at least 100 streams. */
    static final int MAX_STREAMS = 100;

    private final NodeChannelPool channels;
    private final Map<String, List<Connection>> byNode = new HashMap<>(); // the shared connection comes first

    WatchConnectionPool(NodeChannelPool channels) {
        this.channels = channels;
    }

    /** Acquires a stream slot on a connection to a node. */
    Connection acquireSlot(String node) {
        List<Connection> all =
                byNode.computeIfAbsent(node, unused -> new ArrayList<>(List.of(new Connection(node, true))));
        for (Connection connection : all) {
            if (connection.streams < connection.capacity()) {
                connection.streams++;
                return connection;
            }
        }
        Connection added = new Connection(node, false);
        added.streams++;
        all.add(added);
        return added;
    }

    /** The watches on one connection. A dedicated connection is closed when its last slot is released. */
    final class Connection {
        private final String node;
        private final boolean shared;
        private @Nullable ManagedChannel dedicated;
        private int streams;
        private int maxStreams = MAX_STREAMS;
        private long bookmarkGroup; // 0 until it is needed

        private Connection(String node, boolean shared) {
            this.node = node;
            this.shared = shared;
        }

        /**
         * Returns the channel, or null if the client is closed.
         *
         * @throws IllegalArgumentException if the address is invalid
         */
        @Nullable
        ManagedChannel channel() {
            if (shared) {
                return channels.channelTo(node);
            }
            if (dedicated == null || dedicated.isShutdown()) {
                dedicated = channels.openDedicated(node);
            } else if (dedicated.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                dedicated.resetConnectBackoff(); // watches apply their own backoff
            }
            return dedicated;
        }

        /** Returns true if a new stream must move to another connection. The limit of a connection is unknown until it is established. */
        boolean isOverLimit(boolean streamIsQueued) {
            return shared ? streams > capacity() : streamIsQueued;
        }

        /** Returns the id under which the watches on this connection share their bookmarks. */
        long bookmarkGroup() {
            while (bookmarkGroup == 0) {
                bookmarkGroup = ThreadLocalRandom.current().nextLong();
            }
            return bookmarkGroup;
        }

        /** Starts a new group, because a node that has not noticed a broken connection still sends that group's bookmarks on it. */
        void onBroken(long group) {
            bookmarkGroup = bookmarkGroup == group ? 0 : bookmarkGroup;
        }

        /** Releases the slot of a closed stream. */
        void releaseSlot() {
            streams--;
            if (streams > 0) {
                return;
            }
            byNode.computeIfPresent(node, (unused, all) -> {
                all.removeIf(connection -> !connection.shared && connection.streams == 0);
                return all.size() == 1 && all.get(0).streams == 0 ? null : all;
            });
            if (dedicated != null) {
                channels.release(dedicated);
            }
        }

        /** Releases the slot of a stream that is over the limit, and lowers the connection's capacity to the remaining streams. */
        void markFull() {
            maxStreams = streams - 1;
            releaseSlot();
        }

        private int capacity() {
            return shared ? Math.min(maxStreams, channels.streamLimit(node) / 2) : maxStreams;
        }
    }
}
