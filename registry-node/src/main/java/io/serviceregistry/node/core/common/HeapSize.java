package io.serviceregistry.node.core.common;

import java.util.Map;

/**
 * Estimates the heap that text occupies. The {@code heapBytes} methods of the stored values add their objects and index entries.
 *
 * <p>Apply rejects writes by these estimates, so changing one requires a new feature level. They assume compressed references, and count
 * text that several values share once for each.
 */
public final class HeapSize {
    /** A string and its array, the reference to it, and the average padding. */
    private static final int STRING_BYTES = 44;

    private HeapSize() {}

    /** Returns the size of a string, which takes two bytes for each character unless all of them are Latin-1. */
    public static long of(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return text.isEmpty() ? 0 : STRING_BYTES + (bits > 0xFF ? 2L : 1L) * text.length();
    }

    public static long of(Map<String, String> map) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : map.entrySet()) {
            bytes += of(entry.getKey()) + of(entry.getValue());
        }
        return bytes;
    }

    public static long of(ServiceKey service) {
        return of(service.namespace()) + of(service.service());
    }

    public static long of(QualifiedName name) {
        return of(name.namespace()) + of(name.name());
    }
}
