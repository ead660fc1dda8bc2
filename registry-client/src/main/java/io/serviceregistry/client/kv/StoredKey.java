package io.serviceregistry.client.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A key of the key-value store, with its value and revisions. Immutable. */
public final class StoredKey {
    private final String key;
    private final byte[] value;
    private final long flags;
    private final long createdRevision;
    private final long modifiedRevision;
    private final long sessionId;

    /** Creates an entry. Public so that test doubles can return it. */
    public StoredKey(
            String key, byte[] value, long flags, long createdRevision, long modifiedRevision, long sessionId) {
        this.key = Objects.requireNonNull(key, "key");
        this.value = value.clone();
        this.flags = flags;
        this.createdRevision = createdRevision;
        this.modifiedRevision = modifiedRevision;
        this.sessionId = sessionId;
    }

    /** Returns the key. */
    public String key() {
        return key;
    }

    /** Returns a copy of the value. */
    public byte[] value() {
        return value.clone();
    }

    /** Returns the value decoded as UTF-8. */
    public String text() {
        return new String(value, UTF_8);
    }

    /** Returns the unsigned 64-bit number that was stored with the value. The store does not interpret it. */
    public long flags() {
        return flags;
    }

    /** Returns the revision at which the key was created. */
    public long createdRevision() {
        return createdRevision;
    }

    /** Returns the revision at which the key was last written, as expected by a compare-and-set. */
    public long modifiedRevision() {
        return modifiedRevision;
    }

    /** Returns the session to which the key is attached, or 0 if there is none. */
    public long sessionId() {
        return sessionId;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof StoredKey that
                        && key.equals(that.key)
                        && modifiedRevision == that.modifiedRevision
                        && createdRevision == that.createdRevision
                        && flags == that.flags
                        && sessionId == that.sessionId
                        && Arrays.equals(value, that.value));
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, modifiedRevision);
    }

    /** Returns a description that omits the value, which may be confidential. */
    @Override
    public String toString() {
        return key + " (" + value.length + " bytes, revision " + modifiedRevision + ')';
    }
}
