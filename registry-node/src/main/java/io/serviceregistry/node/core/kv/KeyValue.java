package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.QualifiedName;

/**
 * An entry of the key-value store.
 *
 * @param flags an unsigned number that the store does not interpret
 * @param sessionId the session to which the key is attached, or 0
 * @param lockIndex Consul's count of acquisitions, which a plain write may reset; not a fencing token
 */
public record KeyValue(
        QualifiedName key,
        ByteValue value,
        long flags,
        long createdRevision,
        long modifiedRevision,
        long sessionId,
        long lockIndex)
        implements Fingerprint.Part {
    /** Returns the size that counts against the limit of the store: the value's bytes and the characters of key and namespace. */
    public int size() {
        return key.namespace().length() + key.name().length() + value.size();
    }

    /** Returns the estimated heap of this entry, with its index entries. */
    public long heapBytes() {
        return 288 + HeapSize.of(key) + value.size();
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint
                .add(key)
                .add(value)
                .add(flags)
                .add(createdRevision)
                .add(modifiedRevision)
                .add(sessionId)
                .add(lockIndex);
    }
}
