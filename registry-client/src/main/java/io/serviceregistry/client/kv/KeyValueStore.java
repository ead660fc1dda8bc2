package io.serviceregistry.client.kv;

import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.lock.RegistrySession;
import java.util.List;
import java.util.Optional;

/**
 * The keys of one namespace. Obtain it from {@code RegistryClient.kv()}, whose rules for retries, errors and interrupts apply. Thread-safe.
 *
 * <p>Reads are linearizable. Writes return the revision of the store after them, and fail like {@link KeyValueTransaction#commit}. All
 * methods fail with {@link ErrorReason#KV_DISABLED} if {@code kv.enabled} is false on the nodes.
 */
public interface KeyValueStore {

    /** Returns a key, or empty if it does not exist. */
    Optional<StoredKey> get(String key);

    /** Returns the keys that start with {@code prefix} and that the caller may read, sorted by key. */
    List<StoredKey> list(String prefix);

    /** Reads the keys that start with {@code prefix}, and then follows their changes in the background. */
    KeyWatch watch(String prefix, KeyWatch.Listener listener);

    /** Returns an empty transaction. */
    KeyValueTransaction transaction();

    /** Writes a key. */
    default long put(String key, byte[] value) {
        return transaction().put(key, value).commit();
    }

    /** Writes a key, encoding its value as UTF-8. */
    default long put(String key, String value) {
        return transaction().put(key, value).commit();
    }

    /** Writes a key that is deleted when the session ends. */
    default long putEphemeral(String key, byte[] value, RegistrySession session) {
        return transaction().putEphemeral(key, value, session).commit();
    }

    /** Writes a key and returns true if it was last written at the expected revision, which is 0 for a key that must not exist. */
    default boolean compareAndSet(String key, long expectedRevision, byte[] value) {
        try {
            transaction().ifRevision(key, expectedRevision).put(key, value).commit();
            return true;
        } catch (ConditionFailedException e) {
            return false;
        }
    }

    /** Deletes a key if it exists. */
    default long delete(String key) {
        return transaction().delete(key).commit();
    }

    /** Deletes all keys that start with {@code prefix}. An empty prefix deletes all keys of the namespace. */
    default long deletePrefix(String prefix) {
        return transaction().deletePrefix(prefix).commit();
    }
}
