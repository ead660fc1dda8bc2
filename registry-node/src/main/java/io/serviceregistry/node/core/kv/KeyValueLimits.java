package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.Fingerprint;

/** The capacity of the key-value store. It is replicated, so that all nodes reject the same writes. */
public record KeyValueLimits(long maxBytes, int maxKeys, int maxValueBytes) implements Fingerprint.Part {
    /** The limits until a leader replicates its own. The digest depends on them, so they do not follow the configuration's defaults. */
    public static final KeyValueLimits DEFAULT = new KeyValueLimits(32L << 20, 50_000, 128 << 10);

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(maxBytes).add(maxKeys).add(maxValueBytes);
    }
}
