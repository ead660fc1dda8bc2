package io.serviceregistry.node.core.quota;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * The limits of one namespace, or of the whole cluster. A limit of 0 means that there is none.
 *
 * @param namespace the namespace, or {@link #CLUSTER}
 * @param ceilingBytes the end of the reserve above {@code maxBytes}; see {@link Growth}
 * @param excessInstances the number of instances above {@code maxInstances} when the quota was set
 */
public record Quota(String namespace, long maxInstances, long maxBytes, long ceilingBytes, long excessInstances)
        implements Fingerprint.Part {
    /** Stands for the whole cluster in a quota, and for the data outside of any namespace in the usage. No namespace has this name. */
    public static final String CLUSTER = "";

    /** The size limit of a {@linkplain #closed closed} namespace. */
    public static final long CLOSED_BYTES = 1;

    /** Returns a quota that starts at the current use if that is above its limit, so that existing data can be replaced but cannot grow. */
    public static Quota of(String namespace, long maxInstances, long maxBytes, NamespaceUsage used) {
        long base = Math.max(maxBytes, used.bytes());
        long excess = maxInstances > 0 ? Math.max(0, used.instances() - maxInstances) : 0;
        return new Quota(namespace, maxInstances, maxBytes, maxBytes > 0 ? base + base / 8 : 0, excess);
    }

    public static Quota none(String namespace) {
        return new Quota(namespace, 0, 0, 0, 0);
    }

    /** Returns the quota of a deleted namespace, which no write fits and which has no reserve. */
    public static Quota closed(String namespace) {
        return new Quota(namespace, 0, CLOSED_BYTES, CLOSED_BYTES, 0);
    }

    public boolean isClosed() {
        return ceilingBytes == CLOSED_BYTES;
    }

    /** Returns true if a write of the given kind may raise the size of the data to {@code bytes}. */
    public boolean allows(long bytes, Growth growth) {
        long reserve = ceilingBytes / 9; // exactly the eighth that was added
        long usable = switch (growth) {
            case NEW_DATA -> 0;
            case ACTIVITY -> reserve / 2;
            case UPKEEP -> reserve;
        };
        return maxBytes <= 0 || bytes <= ceilingBytes - reserve + usable;
    }

    /** Returns true if a registration may raise the number of instances to {@code instances}. */
    public boolean allowsInstances(long instances, Growth growth) {
        long base = maxInstances + excessInstances;
        long reserve = growth == Growth.UPKEEP ? (base - 1) / 8 + 1 : 0; // rounded up, so that a small quota has one
        return maxInstances <= 0 || instances - reserve <= base;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(namespace).add(maxInstances).add(maxBytes).add(ceilingBytes);
        if (excessInstances != 0) {
            fingerprint.add(excessInstances);
        }
    }
}
