package io.serviceregistry.node.core.common;

/**
 * An incremental, platform-independent 64-bit hash. The state digest is a sum of such fingerprints.
 *
 * <p>It detects divergence and corruption, but is not cryptographic. Each value passes through the finalizer of SplittableRandom (Steele,
 * Lea and Flood, OOPSLA 2014), so that one changed bit changes about half of the result. Strings and lists are prefixed with their length,
 * so that different sequences of values give different input.
 */
public final class Fingerprint {
    private long hash;

    /** Creates a fingerprint seeded with {@code kind}, so that equal values of different kinds hash differently. */
    public Fingerprint(int kind) {
        hash = mix(kind + 0x9E3779B97F4A7C15L);
    }

    public Fingerprint add(long value) {
        hash = mix(hash * 0x9E3779B97F4A7C15L + value);
        return this;
    }

    public Fingerprint add(boolean value) {
        return add(value ? 1 : 0);
    }

    public Fingerprint add(String value) {
        int length = value.length();
        add(length);
        int i = 0;
        for (; i + 4 <= length; i += 4) {
            add((long) value.charAt(i) << 48
                    | (long) value.charAt(i + 1) << 32
                    | (long) value.charAt(i + 2) << 16
                    | value.charAt(i + 3));
        }
        long packed = 0;
        for (; i < length; i++) {
            packed = packed << 16 | value.charAt(i);
        }
        return length % 4 == 0 ? this : add(packed);
    }

    public Fingerprint add(Part value) {
        value.addTo(this);
        return this;
    }

    /** Adds the number of values to the hash, and then each value. */
    public Fingerprint addAll(Iterable<? extends Part> values, int size) {
        add(size);
        for (Part value : values) {
            value.addTo(this);
        }
        return this;
    }

    /** Returns an independent fingerprint of the values added so far. */
    public Fingerprint copy() {
        Fingerprint copy = new Fingerprint(0);
        copy.hash = hash;
        return copy;
    }

    /** Returns the hash of the values added so far. */
    public long value() {
        return hash;
    }

    /** Returns the hash as an entity tag, which is positive. It is neither 0, which means no condition, nor 1, which means absent. */
    public long toEtag() {
        return hash >>> 1 | 2;
    }

    private static long mix(long z) {
        long a = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        long b = (a ^ (a >>> 27)) * 0x94D049BB133111EBL;
        return b ^ (b >>> 31);
    }

    /** A value that can be added to a fingerprint. */
    public interface Part {
        /** Adds every field of this value to {@code fingerprint}. */
        void addTo(Fingerprint fingerprint);
    }
}
