package io.serviceregistry.client.lock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The locks, leader elections and sessions of one namespace. Obtain it from {@code RegistryClient.locks()}, whose rules for retries, errors
 * and interrupts apply. Thread-safe.
 *
 * <pre>{@code
 * try (DistributedLock lock = client.locks().acquire(LockSpec.of("nightly-report"))) {
 *     lock.onLoss(report::cancel);
 *     report.write(lock.token());
 * }
 * }</pre>
 *
 * <p>Waiters are served in order of arrival. Each request for a lock has its own session, which is closed if the request times out, fails
 * or is interrupted, so it cannot be granted later. All methods require the {@code lock} permission on the names that they use.
 */
public interface LockClient {

    /**
     * Waits without a time limit until the lock is acquired. Throws if the registry is unavailable at the start. Later outages only prolong
     * the wait; if the waiter's session expires meanwhile, it joins the end of the queue.
     */
    DistributedLock acquire(LockSpec spec);

    /**
     * Waits for the lock like {@link #acquire}, and returns empty if it is still held by another session after {@code wait}. If the
     * registry is unavailable at that time, the method may return late by the call deadline, and throws.
     */
    Optional<DistributedLock> tryAcquire(LockSpec spec, Duration wait);

    /** Acquires the lock if it is free, and otherwise returns empty. */
    default Optional<DistributedLock> tryAcquire(LockSpec spec) {
        return tryAcquire(spec, Duration.ZERO);
    }

    /** Joins the election whose leader is the holder of the lock. Returns immediately, even if the registry is unreachable. */
    LeaderElection campaign(LockSpec spec, LeaderElection.Listener listener);

    /** Returns the holder of a lock, or empty if the lock is free. The read is linearizable. */
    Optional<LockHolder> findHolder(String name);

    /** Reads the holder of a lock, and then follows it in the background. Holders that change in quick succession may be skipped. */
    LockWatch watch(String name, LockWatch.Listener listener);

    /** Returns the holders of the locks whose names start with {@code prefix}, sorted by name. */
    List<LockHolder> listHolders(String prefix);

    /** Opens a session for ephemeral keys, with a TTL from 1 s to 24 h, and renews it until it is closed or lost. */
    RegistrySession openSession(String name, Duration ttl);

    /** Returns the open sessions of all clients, sorted by id. */
    List<SessionSummary> listSessions();

    /**
     * Ends the session of any client. Its locks pass on when their holder has closed them too, or at the latest after the TTL.
     *
     * @throws SessionNotFoundException if the session has already ended
     */
    void closeSession(long sessionId);
}
