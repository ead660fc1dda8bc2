package io.serviceregistry.client.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.LimitExceededException;
import io.serviceregistry.client.lock.DistributedLock;
import io.serviceregistry.client.lock.RegistrySession;
import io.serviceregistry.client.lock.SessionNotFoundException;

/**
 * A builder of up to 64 conditions and writes, with at most 512 KiB of values. The writes take effect atomically and in order, if all
 * conditions hold beforehand. Not thread-safe.
 */
public interface KeyValueTransaction {

    /** Requires that the key was last written at the given revision, or that it does not exist if the revision is 0. */
    KeyValueTransaction ifRevision(String key, long modifiedRevision);

    /** Requires that a lock of the same namespace is held with the given fencing token. Needs the {@code lock} permission. */
    KeyValueTransaction ifHeld(String lock, long token);

    /** Requires that the registry has not passed the lock on, which makes the writes safe even if this process pauses. */
    default KeyValueTransaction ifHeld(DistributedLock lock) {
        return ifHeld(lock.name(), lock.token());
    }

    /** Writes a key, with an unsigned number that the store does not interpret. */
    KeyValueTransaction put(String key, byte[] value, long flags);

    /** Writes a key. */
    default KeyValueTransaction put(String key, byte[] value) {
        return put(key, value, 0);
    }

    /** Writes a key, encoding its value as UTF-8. */
    default KeyValueTransaction put(String key, String value) {
        return put(key, value.getBytes(UTF_8));
    }

    /** Writes a key that is deleted when the session ends. The session must belong to the same namespace. */
    KeyValueTransaction putEphemeral(String key, byte[] value, RegistrySession session);

    /** Deletes a key if it exists. */
    KeyValueTransaction delete(String key);

    /** Deletes all keys that start with {@code prefix}. An empty prefix deletes all keys of the namespace. */
    KeyValueTransaction deletePrefix(String prefix);

    /**
     * Sends the transaction, and returns the revision of the store after it.
     *
     * @throws ConditionFailedException if a condition does not hold
     * @throws LimitExceededException if a value or the whole request is too large, or if the store or a session is full
     * @throws InvalidFieldException if a key is invalid, or the values together exceed 512 KiB
     * @throws SessionNotFoundException if the session of an ephemeral key has ended
     */
    long commit();
}
