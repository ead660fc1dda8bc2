package io.serviceregistry.client.lock;

/**
 * An acquired lock, which is held until it is closed or lost. It belongs to no thread, and is not reentrant. Thread-safe.
 *
 * <p>A process can pause between {@link #isHeld()} and its next write. The protected resource must therefore check the {@link #token()}.
 */
public interface DistributedLock extends AutoCloseable {

    /** Returns the name of the lock. */
    String name();

    /** Returns the fencing token. Every later holder of the lock has a higher one. */
    long token();

    /** Returns the session that was opened for this lock. Ephemeral keys of that session are deleted when the lock is released. */
    RegistrySession session();

    /** Returns true until the lock is closed or {@linkplain RegistrySession lost}. */
    default boolean isHeld() {
        return session().isOpen();
    }

    /** Adds a listener that runs once if the lock is lost. See {@link RegistrySession#onLoss}. */
    default void onLoss(Runnable listener) {
        session().onLoss(listener);
    }

    /** Releases the lock to the next waiter. See {@link RegistrySession#close}. */
    @Override
    default void close() {
        session().close();
    }
}
