package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Arrays;

/** An immutable sequence of bytes: the value of a key. Its hash is computed once, so that a fingerprint takes constant time. */
public final class ByteValue implements Fingerprint.Part {
    public static final ByteValue EMPTY = wrap(new byte[0]);

    private final byte[] bytes;
    private final long hash;

    private ByteValue(byte[] bytes) {
        this.bytes = bytes;
        Fingerprint fingerprint = new Fingerprint(0).add(bytes.length);
        long packed = 0;
        for (int i = 0; i < bytes.length; i++) {
            packed = packed << Byte.SIZE | Byte.toUnsignedLong(bytes[i]);
            if (i % Long.BYTES == Long.BYTES - 1 || i == bytes.length - 1) {
                fingerprint.add(packed);
                packed = 0;
            }
        }
        this.hash = fingerprint.value();
    }

    /** Returns a value that takes ownership of the array. */
    public static ByteValue wrap(byte[] bytes) {
        return new ByteValue(bytes);
    }

    /** Returns the bytes without copying them. The caller must not modify the array. */
    public byte[] array() {
        return bytes;
    }

    public int size() {
        return bytes.length;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(hash);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ByteValue that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(hash);
    }

    /** Omits the content, which must not appear in logs. */
    @Override
    public String toString() {
        return bytes.length + " bytes";
    }
}
