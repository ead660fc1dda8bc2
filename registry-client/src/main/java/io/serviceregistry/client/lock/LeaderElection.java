package io.serviceregistry.client.lock;

import io.serviceregistry.client.RegistryException;
import java.util.Optional;

/** A candidate in a leader election. It campaigns again after each loss or resignation, until it is closed. Thread-safe. */
public interface LeaderElection extends AutoCloseable {

    /** Receives the events of one candidate, in order, on a thread that belongs to the election. */
    interface Listener {
        /**
         * Called when this candidate becomes the leader. Must return quickly, because {@link #revoked} cannot be called until then. If it
         * throws, the candidate resigns.
         */
        void elected(DistributedLock lock);

        /**
         * Called once after each {@link #elected}, when the leadership ends. After a resignation, the lock is released only when this
         * method returns. After a loss, another candidate may be elected within 20% of the TTL.
         */
        void revoked();

        /** Called when a campaign fails, for example because the registry is unreachable or denies access. Retries continue. */
        default void failed(RegistryException error) {}
    }

    /** Returns the lock of the current leadership, with its fencing token, or empty if this candidate is not the leader. */
    Optional<DistributedLock> leadership();

    /** Returns true if this candidate is the leader. Like {@link DistributedLock#isHeld()}, it is also correct after a pause. */
    default boolean isLeader() {
        return leadership().isPresent();
    }

    /** Gives up the leadership, if any, and joins the end of the queue. Does not block. */
    void resign();

    /**
     * Resigns and stops campaigning. Waits until the listener has returned and the lock is released, unless the listener calls this method
     * or {@link System#exit}.
     */
    @Override
    void close();
}
