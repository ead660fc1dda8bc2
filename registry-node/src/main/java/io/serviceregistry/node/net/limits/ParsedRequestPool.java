package io.serviceregistry.node.net.limits;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory of the large requests that a node is parsing or serving. A parsed request can be a hundred times as large as its
 * bytes, so its estimated size is reserved before it is parsed. Thread-safe.
 */
public final class ParsedRequestPool {
    /** Heap bytes counted for each Protobuf value, JSON token or XML tag, without its text. */
    public static final int VALUE_BYTES = 100;

    /** Size up to which a request is not counted, so that ordinary requests are served while the pool is full. */
    public static final int EXEMPT_BYTES = 64 << 10;

    private final long maxBytes;
    private final AtomicLong used = new AtomicLong();

    public ParsedRequestPool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns an empty reservation for one request. */
    public Reservation open() {
        return new Reservation();
    }

    /** The memory of one request. Thread-safe. */
    public final class Reservation implements AutoCloseable {
        private long bytes;
        private boolean closed;

        private Reservation() {}

        /**
         * Raises the reservation to the given size. A request that is alone in the pool always fits, so that a small heap lowers no limit.
         *
         * @throws RequestMemoryException if the pool is full
         */
        public synchronized void growTo(long size) {
            if (closed || size <= Math.max(bytes, EXEMPT_BYTES)) {
                return;
            }
            long total = used.addAndGet(size - bytes);
            if (total > maxBytes && total > size) {
                used.addAndGet(bytes - size);
                throw new RequestMemoryException(maxBytes);
            }
            bytes = size;
        }

        @Override
        public synchronized void close() {
            used.addAndGet(-bytes);
            bytes = 0;
            closed = true;
        }
    }
}
