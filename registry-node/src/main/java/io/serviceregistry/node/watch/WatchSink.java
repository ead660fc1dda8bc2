package io.serviceregistry.node.watch;

/**
 * The transport through which a subscription sends messages to its watcher, implemented by a protocol server. Called by one thread at a
 * time; must not block.
 *
 * <p>The watcher may disconnect before the server notices. Messages are then dropped silently, and the server
 * {@linkplain WatchSubscription#cancel cancels} the subscription. An exception indicates a bug in the server: it is logged and closes this
 * watch.
 */
public interface WatchSink {
    /**
     * Returns true if the watcher can accept another message. When this becomes true again, the server calls {@link WatchSubscription#wake}.
     * This provides backpressure: at most one message is sent after it turns false.
     */
    boolean isReady();

    /** Tries to reserve response memory for the next message. If this returns false, {@code onGrant} runs when a retry may succeed. */
    default boolean tryReserve(long bytes, Runnable onGrant) {
        return true;
    }

    /** Returns the group with which this watch shares bookmarks. The result must be constant, and is requested from any thread. */
    default BookmarkSharing bookmarkSharing() {
        return BookmarkSharing.NONE;
    }

    void send(WatchMessage message);

    /** Closes the stream with the given cause. May be called while the watcher is not ready. */
    void end(RuntimeException cause);
}
