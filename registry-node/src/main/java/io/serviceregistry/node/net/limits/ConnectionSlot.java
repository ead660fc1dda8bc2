package io.serviceregistry.node.net.limits;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The slot of one connection in its {@link ConnectionQuota}. Confined to the event loop of the connection, except for {@link #findRejection},
 * {@link #reserve}, {@link #release} and {@link #track}.
 */
public final class ConnectionSlot {
    /** Number of open calls on the connection, maintained by the {@link ResponseMemoryPool}. */
    final AtomicInteger calls = new AtomicInteger();

    private final ConnectionQuota quota;
    private final long openedNanos;
    private final CompletableFuture<Boolean> evicted = new CompletableFuture<>();
    private final AtomicLong requestBytes = new AtomicLong();
    private volatile InetAddress address;
    private volatile @Nullable String rejection;
    private @Nullable Future<?> handshakeTimer;
    private boolean handshakeCompleted;
    private @Nullable ReconnectSignal reconnect; // guarded by this; null before the first request

    ConnectionSlot(ConnectionQuota quota, InetAddress address) {
        this.quota = quota;
        this.address = address;
        this.openedNanos = quota.reconnects().nowNanos();
    }

    public PortLimits limits() {
        return quota.limits();
    }

    /** Returns the pool that all connections of the quota share. May be called on any thread. */
    public ParsedRequestPool parsedRequests() {
        return quota.parsedRequests();
    }

    /** Starts the handshake timeout on the connection's event loop, where {@code close} also runs if the connection is evicted. */
    public void attach(ScheduledExecutorService eventLoop, Runnable close) {
        var unused = evicted.thenRunAsync(close, eventLoop);
        quota.backlog().pacerOf(eventLoop); // so that the delay of this event loop is measured
        startHandshakeTimer(eventLoop);
    }

    /** Queues the handshake, and returns an action that cancels it. The time in the queue does not count toward the timeout. */
    public Runnable queueHandshake(ScheduledExecutorService eventLoop, Runnable handshake) {
        cancelHandshakeTimer();
        return quota.backlog().pacerOf(eventLoop).submit(() -> {
            quota.evictPendingAbove(limits().handshakes()); // a started handshake takes more memory than a queued one
            startHandshakeTimer(eventLoop);
            handshake.run();
        });
    }

    private void cancelHandshakeTimer() {
        if (handshakeTimer != null) {
            handshakeTimer.cancel(false);
        }
    }

    private void startHandshakeTimer(ScheduledExecutorService eventLoop) {
        Duration time = limits().handshakeTime();
        Runnable evict = () -> quota.evict(
                this, PortLimitKind.HANDSHAKE_TIME, "handshake not completed within " + time.toSeconds() + " s");
        handshakeTimer = eventLoop.schedule(evict, time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Records that the client has completed the protocol handshake. Only the first call has an effect. */
    public void handshakeCompleted(boolean encrypted) {
        if (!handshakeCompleted) {
            handshakeCompleted = true;
            quota.onHandshakeComplete(this, encrypted);
        }
    }

    /** Admits a rejected connection if a slot has become free. Returns the reason why its calls are still rejected, if they are. */
    public Optional<String> findRejection() {
        if (rejection != null) {
            quota.admitIfPossible(this);
        }
        return Optional.ofNullable(rejection);
    }

    /**
     * Counts received request bytes, and returns false if the request must be rejected for lack of memory. In both cases the bytes stay
     * counted until they are released.
     */
    public boolean reserve(long bytes) {
        boolean fits = quota.addRequestBytes(bytes, requestBytes.addAndGet(bytes));
        if (!fits) {
            recordRejection(
                    PortLimitKind.REQUEST_MEMORY,
                    "buffered requests exceed the memory limit of " + limits().requestMemoryBytes() + " bytes");
        }
        return fits;
    }

    public void release(long bytes) {
        if (bytes > 0) {
            quota.addRequestBytes(-bytes, requestBytes.addAndGet(-bytes));
        }
    }

    /** Counts and logs that the connection has exceeded a limit, such as one that the transport enforces. */
    public void recordRejection(PortLimitKind limit, String reason) {
        quota.rejections().record(limit, address, reason);
    }

    /** Returns the signal of this connection. The first call passes the connection to {@link ReconnectPolicy#track}. */
    public synchronized ReconnectSignal track(@Nullable String authority, Executor eventLoop, Runnable close) {
        if (reconnect == null) {
            reconnect = quota.reconnects().track(authority, openedNanos, eventLoop, close);
        }
        return reconnect;
    }

    private synchronized void untrack() {
        if (reconnect != null) {
            quota.reconnects().untrack(reconnect);
        }
        reconnect = ReconnectSignal.NEVER; // a queued call may start after its connection was closed
    }

    /** Frees the slot after the socket has been closed. */
    public void onClosed() {
        cancelHandshakeTimer();
        untrack();
        quota.onClosed(this);
    }

    /** Returns the monotonic time at which the connection was accepted. May be called on any thread. */
    public long openedNanos() {
        return openedNanos;
    }

    /** Returns the time since the connection was accepted. May be called on any thread. */
    public Duration age() {
        return Duration.ofNanos(quota.reconnects().nowNanos() - openedNanos);
    }

    /** Returns the address of the client: the one from the PROXY protocol header, or else that of the socket. May be called on any thread. */
    public InetAddress address() {
        return address;
    }

    /** Makes the connection count for the client that a load balancer has named. Must precede the handshake. */
    public void assignTo(InetAddress client) {
        quota.reassign(this, client);
    }

    /** The caller must hold the lock of the quota, which groups the slots by address. */
    void setAddress(InetAddress client) {
        address = client;
    }

    /** Marks the connection as rejected, unless it already is. The caller must hold the lock of the quota. */
    void reject(PortLimitKind limit, String reason) {
        if (rejection == null) {
            rejection = reason;
            recordRejection(limit, reason);
        }
    }

    /** Clears the rejection of the connection. The caller must hold the lock of the quota. */
    void admit() {
        rejection = null;
    }

    void evict() {
        evicted.complete(true);
    }
}
