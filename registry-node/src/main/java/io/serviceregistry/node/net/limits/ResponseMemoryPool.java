package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.net.limits.ResponseMemoryQueue.Ticket;
import io.serviceregistry.node.time.CacheSweeper;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory for the responses of all protocols, from before they are built until clients have read them. Each call has a
 * {@link MemoryReservation}. Thread-safe, and never blocks.
 *
 * <p>If memory is short, the pool first drops cached responses, then makes calls wait, and finally disconnects the slowest readers.
 *
 * <p>Small responses, large responses and stream buffers wait in separate queues, and each kind is guaranteed an eighth of the pool. So
 * slow watchers do not delay lookups, and shared responses cannot use up the buffers that are needed to send them.
 */
public final class ResponseMemoryPool implements CacheSweeper.Sweepable {
    /**
     * Maximum size of a response that needs no reservation and never waits for memory, such as renewals, errors and most watch events. It
     * is covered by the fixed cost of its call.
     */
    public static final int UNCOUNTED_BYTES = 1 << 10;

    /** Maximum number of bytes of a shared response that are copied for one reader at a time. */
    public static final int CHUNK_BYTES = 32 << 10;

    /** A reader that makes no progress for this long is disconnected if other calls need its memory. */
    public static final Duration GRACE = Duration.ofSeconds(5);

    /** A reader that makes no progress for this long is always disconnected. */
    public static final Duration MAX_STALL = Duration.ofMinutes(2);

    /**
     * Maximum time that a read waits for response memory before it fails, because it retains its view of the state while it waits. Streams
     * wait without a limit.
     */
    public static final Duration MAX_WAIT = Duration.ofMinutes(1);

    /** Maximum size of a response in the small queue. Fits a renewal response that lists all 10,000 leases of its request. */
    static final int SMALL_BYTES = 128 << 10;

    /** A response whose memory is counted once, however many calls send it. It stays cached until it expires or its memory is needed. */
    static final class SharedResponse extends CacheSweeper.ExpiringEntry {
        final Object value;
        final long bytes;
        final ResponseMemoryQueue queue;
        int readers;
        boolean cached = true;

        SharedResponse(Object value, long bytes, ResponseMemoryQueue queue) {
            this.value = value;
            this.bytes = bytes;
            this.queue = queue;
        }
    }

    final long maxBytes;
    final Executor executor;
    final Clock clock;
    final AtomicLong callBytes = new AtomicLong();

    // The queues for the three kinds of responses. Guarded by this.
    final ResponseMemoryQueue small = new ResponseMemoryQueue();
    final ResponseMemoryQueue large = new ResponseMemoryQueue();
    final ResponseMemoryQueue streams = new ResponseMemoryQueue();

    /** Calls with unread response data, ordered by their last progress, oldest first. */
    final Set<MemoryReservation> sending = new LinkedHashSet<>();

    private final List<ResponseMemoryQueue> queues = List.of(small, large, streams);
    private final Map<Object, SharedResponse> cache = new LinkedHashMap<>(16, 0.75f, true);
    private final long maxCallBytes;
    private final CacheSweeper sweeper;
    private long idleCacheBytes;
    private long disconnects;

    /** Creates a pool. {@code executor} resumes the calls that have waited for memory, and builds their responses. */
    public ResponseMemoryPool(long maxBytes, long maxCallBytes, Executor executor, Clock clock) {
        this.maxBytes = maxBytes;
        this.maxCallBytes = maxCallBytes;
        this.executor = executor;
        this.clock = clock;
        this.sweeper = new CacheSweeper(clock);
        sweeper.register(this);
    }

    /**
     * Admits a call and returns its reservation. Open calls use heap even without a response, so their total is limited. Beyond that limit,
     * a reserve admits the only call of a connection, so that one client cannot lock out all others, and a further reserve admits priority
     * calls.
     *
     * @param objectBytes the heap that an open call of this protocol uses
     * @param priority true for a call that may renew a lease, and for a health probe
     * @param disconnect cancels the call; must not block
     * @throws ResponseMemoryException if too many calls are open
     */
    public MemoryReservation admit(ConnectionSlot connection, int objectBytes, boolean priority, Runnable disconnect) {
        long reserve = priority ? maxCallBytes / 8 : connection.calls.get() == 0 ? maxCallBytes / 16 : 0;
        if (callBytes.get() >= maxCallBytes + reserve) {
            throw tooManyCalls();
        }
        return new MemoryReservation(
                this,
                connection.address().getHostAddress(),
                connection.calls,
                objectBytes,
                maxCallBytes + reserve,
                disconnect);
    }

    ResponseMemoryException tooManyCalls() {
        return new ResponseMemoryException(
                "too many open calls: they use the memory limit of " + maxCallBytes + " bytes", maxCallBytes);
    }

    /** Returns a reservation that does not count as an open call, for a shared response or for a whole DNS connection. */
    public MemoryReservation open(String caller, Runnable disconnect) {
        return new MemoryReservation(this, caller, new AtomicInteger(), 0, maxCallBytes, disconnect);
    }

    /** Throws {@link ResponseMemoryException} if a response is larger than half of the pool. */
    public void requireSize(long bytes) {
        if (bytes > maxBytes / 2) {
            throw new ResponseMemoryException(
                    "the response has more than " + maxBytes / 2
                            + " bytes: request fewer instances at a time, or give the node more heap",
                    maxBytes / 2,
                    true);
        }
    }

    /** Returns the bytes that are reserved or unread, excluding cached responses that no call is sending. */
    public synchronized long usedBytes() {
        return small.usedBytes + large.usedBytes + streams.usedBytes;
    }

    public synchronized int waiting() {
        return small.waiting.size() + large.waiting.size() + streams.waiting.size();
    }

    public synchronized long disconnects() {
        return disconnects;
    }

    /**
     * Disconnects slow readers, fails reads that have waited too long for memory, and drops unused cached responses. Must be called about
     * once per second.
     */
    public void tick() {
        List<Runnable> actions = new ArrayList<>();
        synchronized (this) {
            long nowNanos = clock.monotonicNanos();
            for (ResponseMemoryQueue queue : queues) {
                for (Ticket ticket : List.copyOf(queue.waiting)) {
                    if (queue != streams && nowNanos - ticket.sinceNanos() >= MAX_WAIT.toNanos()) {
                        ticket.owner().expire();
                        actions.add(ticket.onGrant());
                    }
                }
                queue.forgetIdleCallers();
                disconnectSlowest(queue, nowNanos, actions);
            }
        }
        run(actions);
        dispatch();
        sweeper.tick();
    }

    @Override
    public synchronized void sweep() {
        for (Iterator<SharedResponse> all = cache.values().iterator(); all.hasNext(); ) {
            SharedResponse response = all.next();
            if (response.readers == 0 && response.age(CacheSweeper.MAX_IDLE)) {
                uncache(response);
                all.remove();
            }
        }
    }

    private void disconnectSlowest(ResponseMemoryQueue queue, long nowNanos, List<Runnable> actions) {
        long wanted = queue.waiting.stream().mapToLong(Ticket::bytes).sum();
        // If no call is waiting, reclaim only memory above the limit, which responses to writes and renewals need.
        long missing = queue.usedBytes + wanted - (wanted > 0 ? limit(queue) : limit(queue) + maxBytes / 8);
        for (MemoryReservation reader : sending) {
            long stalledNanos = nowNanos - reader.progressNanos;
            long bytes = reader.bytesIn(queue);
            if (stalledNanos < GRACE.toNanos()) {
                return;
            }
            if (!reader.disconnected && bytes > 0 && (missing > 0 || stalledNanos >= MAX_STALL.toNanos())) {
                reader.disconnected = true;
                disconnects++;
                actions.add(reader.disconnect);
            }
            missing -= reader.disconnected ? bytes : 0; // counted as used until its call closes
        }
    }

    /** Grants free memory to waiting calls. Must be called without holding the lock. */
    void dispatch() {
        List<Runnable> granted;
        synchronized (this) {
            if (idleCacheBytes == 0
                    && small.waiting.isEmpty()
                    && large.waiting.isEmpty()
                    && streams.waiting.isEmpty()) {
                return; // fast path, reached three times per lookup
            }
            granted = new ArrayList<>();
            for (ResponseMemoryQueue queue : queues) {
                while (!queue.waiting.isEmpty()
                        && fits(queue, queue.waiting.first().bytes(), 0)) {
                    Ticket first = queue.removeFirst();
                    first.owner().grant(queue, first.bytes());
                    granted.add(first.onGrant());
                }
            }
            trimCache();
        }
        run(granted);
    }

    private void run(List<Runnable> actions) {
        try {
            actions.forEach(executor::execute);
        } catch (RejectedExecutionException e) {
            // The node is stopping, and will close all connections.
        }
    }

    /** Returns whether the bytes fit into the queue's limit plus the overdraft. Any size fits if the queue uses no memory yet. */
    boolean fits(ResponseMemoryQueue queue, long bytes, long overdraft) {
        return queue.usedBytes == 0 || queue.usedBytes + bytes <= limit(queue) + overdraft;
    }

    private long limit(ResponseMemoryQueue queue) {
        long guaranteed = maxBytes / 8;
        // Large responses share the heap with open calls; the other kinds are mostly in direct memory.
        long free = maxBytes - (queue.equals(large) ? Math.min(maxBytes / 2, callBytes.get() / 3) : 0);
        for (ResponseMemoryQueue other : queues) {
            free -= other.equals(queue) ? 0 : Math.max(guaranteed, other.usedBytes);
        }
        return Math.max(guaranteed, free);
    }

    @Nullable
    SharedResponse findCached(Object key) {
        return cache.get(key);
    }

    void cache(Object key, SharedResponse response) {
        idleCacheBytes += response.bytes;
        Optional.ofNullable(cache.put(key, response)).ifPresent(this::uncache);
    }

    /**
     * Changes the reader count of a shared response. The response counts as used memory while it has readers, and as idle cache otherwise.
     */
    void addReaders(SharedResponse response, int count) {
        int change = Integer.signum(response.readers + count) - Integer.signum(response.readers);
        response.readers += count;
        response.touch();
        response.queue.usedBytes += change * response.bytes;
        idleCacheBytes -= response.cached ? change * response.bytes : 0;
    }

    private void trimCache() {
        long allowed = Math.max(0, Math.min(maxBytes / 2, maxBytes - usedBytes()));
        for (Iterator<SharedResponse> oldest = cache.values().iterator(); idleCacheBytes > allowed; ) {
            SharedResponse response = oldest.next();
            if (response.readers == 0) {
                uncache(response);
                oldest.remove();
            }
        }
    }

    private void uncache(SharedResponse response) {
        response.cached = false;
        idleCacheBytes -= response.readers == 0 ? response.bytes : 0;
    }
}
