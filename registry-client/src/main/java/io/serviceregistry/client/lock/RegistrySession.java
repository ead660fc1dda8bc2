package io.serviceregistry.client.lock;

import java.time.Duration;

/**
 * A session that the client renews in the background. When it ends, the registry releases its locks and deletes its ephemeral keys.
 *
 * <p>The session is lost once 80% of its TTL have passed since the last acknowledged renewal was sent, which leaves the application 20% to
 * stop before the registry can expire it. It is also lost if a renewal shows that another caller has closed it, or if the client is closed.
 * A loss is final. Thread-safe.
 */
public interface RegistrySession extends AutoCloseable {

    /** Returns the id of this session. */
    long id();

    /** Returns true until the session is lost or closed. Reads the monotonic clock, so the result is also correct after a pause. */
    boolean isOpen();

    /** Returns the time until the registry may expire the session, or zero if the session may have ended already. */
    Duration remainingTtl();

    /**
     * Adds a listener that runs once if the session is lost, but not if it is closed first. Listeners run on a thread of the client, or
     * immediately if the session is already lost.
     */
    void onLoss(Runnable listener);

    /** Ends the session. Waits at most for the client's close timeout, and never throws: an unreachable registry expires the session. */
    @Override
    void close();
}
