package io.serviceregistry.node.core.quota;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * The limits of one namespace, or of the whole cluster. A limit of 0 means that there is none.
 *
 * @param namespace the namespace, or {@link #CLUSTER}
 * @param ceilingBytes the end of the reserve above {@code maxBytes}; see {@link Growth}
 */
public record Quota(String namespace, long maxInstances, long maxBytes, long ceilingBytes) implements Fingerprint.Part {
    /** Stands for the whole cluster in a quota, and for the data outside of any namespace in the usage. No namespace has this name. */
    public static final String CLUSTER = "";

    /** Returns a quota whose reserve is an eighth of its size, or of the data if that is larger, so that existing data always has one. */
    public static Quota of(String namespace, long maxInstances, long maxBytes, long usedBytes) {
        long base = Math.max(maxBytes, usedBytes);
        return new Quota(namespace, maxInstances, maxBytes, maxBytes > 0 ? base + base / 8 : 0);
    }

    /** Returns true if a write of the given kind may raise the size of the data to {@code bytes}. */
    public boolean allows(long bytes, Growth growth) {
        return maxBytes <= 0 || bytes <= (growth == Growth.NEW_DATA ? maxBytes : ceilingBytes);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(namespace).add(maxInstances).add(maxBytes).add(ceilingBytes);
    }
}
