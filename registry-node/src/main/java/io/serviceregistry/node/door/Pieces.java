package io.serviceregistry.node.door;

import java.util.LinkedList;
import java.util.Queue;

/**
 * The frames in which the latest bytes of a request came, and what they cost. The libraries keep each frame or chunk as objects of its own,
 * so a body that comes byte by byte takes a hundred times its size. Not thread-safe.
 */
public final class Pieces {
    /** Above what the objects around a piece take, so that a piece takes less than twice what is counted. */
    private static final int LEAST_BYTES = 256;

    /**
     * gRPC joins up to a thousand pieces below this size into one array, which stays until its last byte is read
     * ({@code CompositeReadableBuffer.coalesceTailSmallBuffers}).
     */
    private static final int JOINED_BELOW_BYTES = 1 << 10;

    private static final int MAX_JOINED_BYTES = 1_000 * JOINED_BELOW_BYTES;

    @SuppressWarnings(
            "JdkObsolete") // an ArrayDeque would keep its largest array, uncounted, for as long as the stream lives
    private final Queue<Integer> sizes = new LinkedList<>();

    private long bytes;
    private long cost;

    /** Of the small pieces right before the first of {@link #sizes}. */
    private int joined;

    /** What counts for one piece of this size. */
    public static int costOf(int bytes) {
        return bytes == 0 ? 0 : Math.max(bytes, LEAST_BYTES);
    }

    void add(int size) {
        sizes.add(size);
        bytes += size;
        cost += costOf(size);
    }

    /** Forgets the pieces that have none of the last {@code kept} bytes, and returns the cost of the others: one byte keeps its piece. */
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
