package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.QualifiedName;

/**
 * One session's place in the queue of a lock. The first claim of a lock is its holder, unless its session is revoked. The others wait.
 *
 * @param value text that the holder publishes, such as the address of an elected leader
 * @param token the fencing token, which is the revision at which the lock was granted; 0 if the session waits or is revoked
 * @param modifiedRevision the revision at which the claim was created, granted or given a new value
 * @param grantedAtUnixMillis the leader's wall-clock time at which the token was granted, which is only displayed; 0 if unknown or not granted
 */
public record LockClaim(
        Position position, long sessionId, String value, long token, long modifiedRevision, long grantedAtUnixMillis)
        implements Fingerprint.Part {
    /** The lock, and the revision at which the claim was created. Sorts the claims of a lock in FIFO order. */
    public record Position(QualifiedName lock, long revision) implements Comparable<Position> {
        @Override
        public int compareTo(Position other) {
            int byLock = lock.compareTo(other.lock);
            return byLock != 0 ? byLock : Long.compare(revision, other.revision);
        }
    }

    public QualifiedName lock() {
        return position.lock();
    }

    public boolean isGranted() {
        return token != 0;
    }

    /** Returns the estimated heap of a claim. */
    public static long heapBytes(QualifiedName lock, String value) {
        return 192 + HeapSize.of(lock) + HeapSize.of(value);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(lock())
                .add(position.revision())
                .add(sessionId)
                .add(value)
                .add(token)
                .add(modifiedRevision);
        if (grantedAtUnixMillis != 0) {
            fingerprint.add(grantedAtUnixMillis);
        }
    }
}
