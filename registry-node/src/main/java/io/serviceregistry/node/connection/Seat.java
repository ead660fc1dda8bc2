package io.serviceregistry.node.connection;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The slot of one connection in its {@link ConnectionRoom}. Confined to the event loop of the connection, except for {@link #findRefusal},
 * {@link #hold} and {@link #release}.
 */
public final class Seat {
    /** Number of open calls on the connection, maintained by the {@link ResponseBudget}. */
    final AtomicInteger calls = new AtomicInteger();

    private final ConnectionRoom room;
    private final InetAddress address;
    private final CompletableFuture<Boolean> dismissed = new CompletableFuture<>();
    private final AtomicLong heldBytes = new AtomicLong();
    private volatile @Nullable String refusal;
    private @Nullable Future<?> late;
    private boolean greeted;

    Seat(ConnectionRoom room, InetAddress address) {
        this.room = room;
        this.address = address;
    }

    public PortLimits limits() {
        return room.limits();
    }

    /**
     * Starts the handshake timeout once the connection has an event loop. {@code close} runs on that event loop if the connection is
     * evicted.
     */
    public void take(ScheduledExecutorService thread, Runnable close) {
        var unused = dismissed.thenRunAsync(close, thread);
        Duration time = limits().handshakeTime();
        late = thread.schedule(
                () -> room.dismiss(
                        this, Limit.HANDSHAKE_TIME, "handshake not completed within " + time.toSeconds() + " s"),
                time.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /** Records that the client has completed the protocol handshake. Only the first call has an effect. */
    public void greeted(boolean encrypted) {
        if (!greeted) {
            greeted = true;
            room.greeted(this, encrypted);
        }
    }

    /**
     * Returns the reason why calls on this connection are rejected, or empty if they are served. First admits a rejected connection if a
     * slot has become free.
     */
    public Optional<String> findRefusal() {
        if (refusal != null) {
            room.admitIfThereIsRoom(this);
        }
        return Optional.ofNullable(refusal);
    }

    /**
     * Counts received request bytes, and returns false if the request must be rejected for lack of memory. In both cases the bytes stay
     * counted until they are released.
     */
    public boolean hold(long bytes) {
        boolean fits = room.hold(bytes, heldBytes.addAndGet(bytes));
        if (!fits) {
            met(
                    Limit.REQUEST_MEMORY,
                    "buffered requests exceed the memory limit of " + limits().unfinishedBytes() + " bytes");
        }
        return fits;
    }

    public void release(long bytes) {
        if (bytes > 0) {
            room.hold(-bytes, heldBytes.addAndGet(-bytes));
        }
    }

    /** Counts and logs that the connection has exceeded a limit, such as one that the transport enforces. */
    public void met(Limit limit, String why) {
        room.refusals().note(limit, address, why);
    }

    /** Frees the slot after the socket has been closed. */
    public void leave() {
        if (late != null) {
            late.cancel(false);
        }
        room.left(this);
    }

    InetAddress address() {
        return address;
    }

    /** Marks the connection as rejected, unless it already is. The caller must hold the lock of the quota. */
    void turnAway(Limit limit, String why) {
        if (refusal == null) {
            refusal = why;
            met(limit, why);
        }
    }

    /** Clears the rejection of the connection. The caller must hold the lock of the quota. */
    void admit() {
        refusal = null;
    }

    void dismiss() {
        dismissed.complete(true);
    }
}
