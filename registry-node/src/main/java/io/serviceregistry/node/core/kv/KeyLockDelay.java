package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.common.QualifiedName;

/** Consul's lock delay: the registry time until which a key cannot be acquired, because the session that held it has ended. */
public record KeyLockDelay(QualifiedName key, long untilMillis) implements Fingerprint.Part {
    /** Returns the estimated heap of this delay. */
    public long heapBytes() {
        return 128 + HeapSize.of(key);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(key).add(untilMillis);
    }
}
