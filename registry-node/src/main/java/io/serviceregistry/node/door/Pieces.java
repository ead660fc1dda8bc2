package io.serviceregistry.node.door;

import java.util.LinkedList;
import java.util.Queue;

/**
 * Estimates the memory used by the buffered fragments (frames or chunks) of one request. gRPC and Armeria keep separate objects for each
 * fragment, so a body that arrives byte by byte takes a hundred times its size. Not thread-safe.
 */
public final class Pieces {
    /**
     * Minimum number of bytes counted for a fragment. It exceeds the object overhead of a fragment, so the real memory use is less than
     * twice the counted size.
     */
    private static final int LEAST_BYTES = 256;

    /**
     * gRPC coalesces up to 1,000 fragments below this size into one array, which is retained until its last byte is read
     * ({@code CompositeReadableBuffer.coalesceTailSmallBuffers}).
     */
    private static final int JOINED_BELOW_BYTES = 1 << 10;

    private static final int MAX_JOINED_BYTES = 1_000 * JOINED_BELOW_BYTES;

    @SuppressWarnings("JdkObsolete") // an ArrayDeque would retain its largest array, uncounted, until the stream closes
    private final Queue<Integer> sizes = new LinkedList<>();

    private long bytes;
    private long cost;

    /**
     * Total size of the consumed small fragments that directly precede the first entry of {@link #sizes}. gRPC may still retain them in a
     * coalesced array.
     */
    private int joined;

    /** Returns the number of bytes to count for a fragment of the given size. */
    public static int costOf(int bytes) {
        return bytes == 0 ? 0 : Math.max(bytes, LEAST_BYTES);
    }

    void add(int size) {
        sizes.add(size);
        bytes += size;
        cost += costOf(size);
    }

    /**
     * Drops the fragments that contain none of the last {@code kept} bytes, and returns the memory cost of the rest. A single unread byte
     * retains its whole fragment.
     */
    long keepLast(long kept) {
        while (!sizes.isEmpty() && bytes - sizes.element() >= kept) {
            int size = sizes.remove();
            bytes -= size;
            cost -= costOf(size);
            joined = size < JOINED_BELOW_BYTES ? Math.min(joined + size, MAX_JOINED_BYTES) : 0;
        }
        if (sizes.isEmpty() || sizes.element() >= JOINED_BELOW_BYTES) {
            joined = 0;
        }
        return cost + joined;
    }
}
