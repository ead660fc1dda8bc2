package io.serviceregistry.node.net.limits;

import static io.serviceregistry.node.net.limits.ResponseMemoryPool.UNCOUNTED_BYTES;

import io.serviceregistry.node.net.limits.ResponseMemoryPool.SharedResponse;
import io.serviceregistry.node.net.limits.ResponseMemoryQueue.Ticket;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call's share of the {@link ResponseMemoryPool}. The call reserves an estimate before it builds a response, {@linkplain #charge charges}
 * the real size when it sends the response, and {@linkplain #close closes} the reservation when it finishes. Thread-safe; the state is
 * guarded by the lock of the pool.
 */
public final class MemoryReservation implements AutoCloseable {
    final Runnable disconnect;
    long progressNanos;
    boolean disconnected;

    private final ResponseMemoryPool pool;
    private final String caller;
    private final AtomicInteger callsOfConnection;
    private final int objectBytes;
    private final long maxCallBytes;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** False until the call first uses pool memory. Most calls never do, and so never take the lock of the pool. */
    private volatile boolean used;

    private ResponseMemoryQueue queue;
    private @Nullable Ticket ticket;
    private @Nullable SharedResponse shared;
    private long retainedBytes;
    private long reservedBytes;
    private long unreadBytes;
    private long readBytes;
    private boolean expired;

    MemoryReservation(
            ResponseMemoryPool pool,
            String caller,
            AtomicInteger callsOfConnection,
            int objectBytes,
            long maxCallBytes,
            Runnable disconnect) {
        this.pool = pool;
        this.caller = caller;
        this.callsOfConnection = callsOfConnection;
        this.disconnect = disconnect;
        this.queue = pool.small;
        this.objectBytes = objectBytes;
        this.maxCallBytes = maxCallBytes;
        pool.callBytes.addAndGet(objectBytes);
        callsOfConnection.incrementAndGet();
    }

    public ResponseMemoryPool pool() {
        return pool;
    }

    /** Returns a new reservation of the same caller, for a response that is built on behalf of several calls. */
    public MemoryReservation sibling() {
        return pool.open(caller, () -> {});
    }

    /**
     * Raises what the call counts in the memory for open calls, beyond the size with which it was admitted, until it finishes.
     *
     * @throws ResponseMemoryException if that exceeds the limit under which the call was admitted
     */
    public void retain(long bytes) {
        used = true;
        synchronized (pool) {
            if (closed.get() || bytes <= retainedBytes) {
                return;
            }
            if (pool.callBytes.get() + bytes - retainedBytes > maxCallBytes) {
                throw pool.tooManyCalls();
            }
            pool.callBytes.addAndGet(bytes - retainedBytes);
            retainedBytes = bytes;
        }
    }

    /** Builds a response once its memory is available, on this thread if it already is. Never completes if the call finishes first. */
    public <T> CompletableFuture<T> build(long estimatedBytes, Supplier<T> response) {
        return build(queueFor(estimatedBytes), estimatedBytes, response, new CompletableFuture<>());
    }

    /** Like {@link #build}, for a response that is streamed in parts of the given size. */
    public <T> CompletableFuture<T> buildPart(long bytes, Supplier<T> response) {
        return build(pool.streams, bytes, response, new CompletableFuture<>());
    }

    private <T> CompletableFuture<T> build(
            ResponseMemoryQueue wanted, long bytes, Supplier<T> response, CompletableFuture<T> built) {
        try {
            Runnable again = () -> {
                var unused = build(wanted, bytes, response, built);
            };
            if (tryReserve(wanted, bytes, again)) {
                built.complete(response.get());
            }
        } catch (RuntimeException e) {
            built.completeExceptionally(e);
        }
        return built;
    }

    /**
     * Tries to reserve memory for a whole response. If it returns false, the call is queued, and must try again when {@code onGrant} runs.
     *
     * @throws ResponseMemoryException if the call has waited too long
     */
    public boolean tryReserve(long bytes, Runnable onGrant) {
        return tryReserve(queueFor(bytes), bytes, onGrant);
    }

    /** Like {@link #tryReserve(long, Runnable)}, for the next part of a stream. Streams never time out, so it does not throw. */
    public boolean tryReservePart(long bytes, Runnable onGrant) {
        return tryReserve(pool.streams, bytes, onGrant);
    }

    private boolean tryReserve(ResponseMemoryQueue wanted, long bytes, Runnable onGrant) {
        if (bytes <= UNCOUNTED_BYTES) {
            return true;
        }
        used = true;
        boolean reserved;
        synchronized (pool) {
            Ticket previous = ticket;
            if (closed.get() || isWaiting()) {
                return false;
            }
            if (expired) {
                throw exhausted();
            }
            // Check granted memory again, because responses that were built since the grant may be far larger than
            // their estimates.
            boolean granted = reservedBytes > 0;
            update(wanted, 0, unreadBytes);
            reserved = granted
                    ? pool.fits(wanted, bytes, pool.maxBytes / 8)
                    : wanted.waiting.isEmpty() && pool.fits(wanted, bytes, 0);
            if (reserved) {
                ticket = null;
                grant(wanted, bytes);
            } else {
                // Reuse the ticket only for the same size. Otherwise it would be granted and rejected in an endless
                // loop.
                ticket = granted && previous != null && previous.bytes() == bytes
                        ? previous
                        : wanted.newTicket(this, caller, bytes, pool.clock.monotonicNanos(), onGrant);
                wanted.waiting.add(ticket);
            }
        }
        pool.dispatch();
        return reserved;
    }

    /** Raises the reserved size of a response that is being built. Does nothing if no memory was reserved for it. */
    public void growTo(long bytes) {
        if (used) {
            synchronized (pool) {
                update(queue, reservedBytes == 0 ? 0 : Math.max(reservedBytes, bytes), unreadBytes);
            }
        }
    }

    /**
     * Replaces the reserved estimate with the actual size of data that is about to be sent. Responses to writes and renewals cannot wait
     * for memory, so they may exceed the pool size.
     *
     * @throws ResponseMemoryException if the call has finished, or if it reserved nothing and the pool is far over its size
     */
    public void charge(long bytes) {
        if (bytes <= UNCOUNTED_BYTES && !used) {
            return;
        }
        used = true;
        synchronized (pool) {
            boolean counted = reservedBytes + unreadBytes > 0 || isWaiting();
            ResponseMemoryQueue charged = counted ? queue : queueFor(bytes);
            boolean fits = reservedBytes > 0 || pool.fits(charged, bytes, pool.maxBytes / 4);
            if (bytes > UNCOUNTED_BYTES && (closed.get() || !fits)) {
                throw exhausted();
            }
            update(charged, 0, unreadBytes + (bytes > UNCOUNTED_BYTES ? bytes : 0));
            if ((unreadBytes > 0 || shared != null) && pool.sending.add(this)) {
                progressNanos = pool.clock.monotonicNanos();
            }
        }
        pool.dispatch();
    }

    /** Records that the client has read part of the response. Reading a quarter of the memory that the call holds counts as progress. */
    public void onRead(long bytes) {
        if (used) {
            synchronized (pool) {
                readBytes += bytes;
                if (4 * readBytes >= unreadBytes + sharedBytes() && pool.sending.remove(this)) {
                    readBytes = 0;
                    progressNanos = pool.clock.monotonicNanos();
                    pool.sending.add(this);
                }
            }
        }
    }

    /** Records that the client has read all data sent on a stream, and frees its memory. */
    public void onDrained() {
        if (used) {
            synchronized (pool) {
                update(queue, reservedBytes, 0);
                pool.sending.remove(this);
            }
            pool.dispatch();
        }
    }

    /**
     * Releases the reserved estimate and leaves the wait queue. Needed because a finished stream stays open until its client has read the
     * final status.
     */
    public void cancelEstimate() {
        if (used) {
            synchronized (pool) {
                leaveQueue();
                update(queue, 0, unreadBytes);
            }
            pool.dispatch();
        }
    }

    /** Caches a response that this call has built for sharing with other calls, and counts its actual size instead of the estimate. */
    public void publish(Object key, Object response, long bytes) {
        synchronized (pool) {
            // The readers of a small shared response wait in the small queue, so the response itself must not fill that
            // queue. A large one does not belong there either, even if its estimate was small.
            boolean medium = bytes > 2 * ResponseMemoryPool.CHUNK_BYTES && bytes <= ResponseMemoryPool.SMALL_BYTES;
            SharedResponse built = new SharedResponse(response, bytes, medium ? queue : pool.large);
            pool.cache(key, built);
            update(queue, 0, unreadBytes);
            holdShared(built);
        }
    }

    /** Returns the cached response for a key if it matches the predicate, and keeps it in memory until the call finishes. */
    public <T> Optional<T> share(Object key, Class<T> type, Predicate<T> acceptable) {
        synchronized (pool) {
            Optional<SharedResponse> found =
                    Optional.ofNullable(pool.findCached(key)).filter(each -> acceptable.test(type.cast(each.value)));
            found.ifPresent(this::holdShared);
            return found.map(response -> type.cast(response.value));
        }
    }

    /** Frees all memory of the call. Idempotent. */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            return;
        }
        pool.callBytes.addAndGet(-objectBytes);
        callsOfConnection.decrementAndGet();
        if (used) {
            synchronized (pool) {
                pool.callBytes.addAndGet(-retainedBytes);
                expire();
                holdShared(null);
                update(queue, 0, 0);
                pool.sending.remove(this);
            }
            pool.dispatch();
        }
    }

    void grant(ResponseMemoryQueue from, long bytes) {
        update(from, bytes, unreadBytes);
    }

    void expire() {
        leaveQueue();
        expired = true;
    }

    /** Returns the bytes that disconnecting this call would free in the given queue. A shared response is divided among its readers. */
    long bytesIn(ResponseMemoryQueue kind) {
        return (queue.equals(kind) ? unreadBytes : 0)
                + (shared != null && shared.queue.equals(kind) ? sharedBytes() : 0);
    }

    private void leaveQueue() {
        if (ticket != null) {
            queue.waiting.remove(ticket);
            ticket = null;
        }
    }

    private boolean isWaiting() {
        return ticket != null && queue.waiting.contains(ticket);
    }

    private long sharedBytes() {
        return shared == null ? 0 : shared.bytes / shared.readers + 1;
    }

    private void holdShared(@Nullable SharedResponse response) {
        used = true;
        if (shared != null) {
            pool.addReaders(shared, -1);
        }
        shared = closed.get() ? null : response;
        if (shared != null) {
            pool.addReaders(shared, 1);
        }
    }

    private void update(ResponseMemoryQueue to, long reserved, long unread) {
        queue.usedBytes -= reservedBytes + unreadBytes;
        queue = to;
        reservedBytes = reserved;
        unreadBytes = unread;
        queue.usedBytes += reserved + unread;
    }

    private ResponseMemoryQueue queueFor(long bytes) {
        return bytes <= ResponseMemoryPool.SMALL_BYTES ? pool.small : pool.large;
    }

    private ResponseMemoryException exhausted() {
        return new ResponseMemoryException(
                "unread responses fill the response memory of " + pool.maxBytes
                        + " bytes: request fewer instances at a time, or retry later",
                pool.maxBytes);
    }
}
