package io.serviceregistry.node.watch;

/**
 * The way from a subscription to its reader, made by a door. Called by one thread at a time; must not block.
 *
 * <p>A reader may be gone at any moment, before its door has heard of it: what it is sent then is dropped without a word, and the door
 * {@linkplain Subscription#cancel cancels}. An exception is a fault of the door: it ends this watch, and is logged.
 */
public interface WatchOutlet {
    /**
     * True when the reader can take more. When it turns true again, the door calls {@link Subscription#wake}. It bounds what a
     * subscription has under way: at most one content is sent beyond it.
     */
    boolean isReady();

    /** Reserves memory for the next content. If it returns false, {@code onGrant} runs when it is worth trying again. */
    default boolean tryReserve(long bytes, Runnable onGrant) {
        return true;
    }

    /** Sends. */
    void send(WatchContent content);

    /** Nothing more will be sent; the cause says why. May be called while the reader can take no more. */
    void end(RuntimeException cause);
}
