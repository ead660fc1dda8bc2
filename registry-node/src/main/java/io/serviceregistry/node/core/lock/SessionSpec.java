package io.serviceregistry.node.core.lock;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.QualifiedName;

/**
 * The definition of a session, as supplied by the client that opens it.
 *
 * @param ttlMillis the TTL of the session's lease, or 0 if the session never expires
 * @param deleteKeys true to delete the session's keys when it ends, false to only detach them
 * @param lockDelayMillis the time after the session's end during which no session can acquire its keys, as in Consul
 * @param attributes protocol-specific data, which the registry stores and returns unchanged
 */
public record SessionSpec(
        QualifiedName name, long ttlMillis, boolean deleteKeys, long lockDelayMillis, String attributes)
        implements Fingerprint.Part {
    /** Returns the definition of a session of the native API, whose keys are ephemeral. */
    public static SessionSpec of(QualifiedName name, long ttlMillis) {
        return new SessionSpec(name, ttlMillis, true, 0, "");
    }

    /** Returns how long after its last renewal the session's locks stay unavailable to others, not counting a missing TTL. */
    public long holdMillis() {
        return ttlMillis + lockDelayMillis;
    }

    /** Returns the estimated heap of a session with this spec, with its lease. */
    public long heapBytes() {
        return 384 + HeapSize.of(name) + HeapSize.of(attributes);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(name)
                .add(ttlMillis)
                .add(deleteKeys)
                .add(lockDelayMillis)
                .add(attributes);
    }
}
