package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.QualifiedName;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * An immutable copy of all sessions and locks. A lock with waiters has a holder, unless the fence or a revoked session blocks it.
 *
 * @param revision the lock domain's own revision counter, or 0 if no session was ever opened
 */
public record LockImage(
        long revision,
        TreePMap<Long, LockSession> sessions,
        TreePMap<LockClaim.Position, LockClaim> claims,
        LockFence fence) {
    public static final LockImage EMPTY = new LockImage(0, TreePMap.empty(), TreePMap.empty(), LockFence.NONE);

    /** Returns the session, or empty if it has ended or belongs to another namespace. */
    public Optional<LockSession> findSession(String namespace, long id) {
        return Optional.ofNullable(sessions.get(id))
                .filter(session ->
                        !session.revoked() && session.spec().name().namespace().equals(namespace));
    }

    /** Returns the sessions that have not ended and whose id is higher than the given one, sorted by id. */
    public Stream<LockSession> openSessionsAfter(long id) {
        return sessions.tailMap(id, false).values().stream().filter(session -> !session.revoked());
    }

    /** Returns the holder of a lock followed by its waiters, or nothing if the lock is free. Its size is known in constant time. */
    public Collection<LockClaim> queue(QualifiedName lock) {
        return claims.subMap(new LockClaim.Position(lock, 0), new LockClaim.Position(lock, Long.MAX_VALUE))
                .values();
    }

    /** Returns true if a session is in the queue of a lock, and is not its holder. */
    public boolean isWaiting(QualifiedName lock, long sessionId) {
        return queue(lock).stream().anyMatch(claim -> claim.sessionId() == sessionId && !claim.isGranted());
    }

    /** Returns the holder of a lock, or empty if the lock is free. */
    public Optional<LockClaim> findHolder(QualifiedName lock) {
        return findFirst(lock).filter(LockClaim::isGranted);
    }

    /** Returns the first claim in the queue of a lock, or empty if there is none. */
    public Optional<LockClaim> findFirst(QualifiedName lock) {
        return findFrom(new LockClaim.Position(lock, 0))
                .filter(claim -> claim.lock().equals(lock));
    }

    /** Returns the first claim of the first lock whose name sorts after the given one, or empty if there is none. */
    public Optional<LockClaim> findFirstAfter(QualifiedName lock) {
        return findFrom(new LockClaim.Position(lock, Long.MAX_VALUE));
    }

    private Optional<LockClaim> findFrom(LockClaim.Position position) {
        return Optional.ofNullable(claims.ceilingEntry(position)).map(Map.Entry::getValue);
    }
}
