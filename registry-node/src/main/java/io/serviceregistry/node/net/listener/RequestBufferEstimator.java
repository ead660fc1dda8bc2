package io.serviceregistry.node.net.listener;

import java.util.LinkedList;
import java.util.Queue;

/**
 * Estimates the memory used by the buffered fragments (frames or chunks) of one request. gRPC and Armeria keep separate objects for each
 * fragment, so a body that arrives byte by byte takes a hundred times its size. Not thread-safe.
 */
public final class RequestBufferEstimator {
    /**
     * Minimum number of bytes counted for a fragment. It exceeds the object overhead of a fragment, so the real memory use is less than
     * twice the counted size.
     */
    private static final int MIN_COST_BYTES = 256;

    /**
     * gRPC coalesces up to 1,000 fragments below this size into one array, which is retained until its last byte is read
     * ({@code CompositeReadableBuffer.coalesceTailSmallBuffers}).
     */
    private static final int COALESCE_BELOW_BYTES = 1 << 10;

    private static final int MAX_COALESCED_BYTES = 1_000 * COALESCE_BELOW_BYTES;

    @SuppressWarnings("JdkObsolete") // an ArrayDeque would retain its largest array, uncounted, until the stream closes
    private final Queue<Integer> sizes = new LinkedList<>();

    private long bytes;
    private long cost;

    /**
     * Total size of the consumed small fragments that directly precede the first entry of {@link #sizes}. gRPC may still retain them in a
     * coalesced array.
     */
    private int coalescedBytes;

    /** Returns the number of bytes to count for a fragment of the given size. */
    public static int costOf(int bytes) {
        return bytes == 0 ? 0 : Math.max(bytes, MIN_COST_BYTES);
    }

    void add(int size) {
        sizes.add(size);
        bytes += size;
        cost += costOf(size);
    }

    /**
     * Drops the fragments that contain none of the last {@code retained} bytes, and returns the memory cost of the rest. A single unread byte
     * retains its whole fragment.
     */
    long retainLast(long retained) {
        while (!sizes.isEmpty() && bytes - sizes.element() >= retained) {
            int size = sizes.remove();
            bytes -= size;
            cost -= costOf(size);
            coalescedBytes = size < COALESCE_BELOW_BYTES ? Math.min(coalescedBytes + size, MAX_COALESCED_BYTES) : 0;
        }
        if (sizes.isEmpty() || sizes.element() >= COALESCE_BELOW_BYTES) {
            coalescedBytes = 0;
        }
        return cost + coalescedBytes;
    }
}
