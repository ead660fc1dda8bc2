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
 * One connection in its {@link ConnectionRoom}. Confined to the thread of the connection, but for {@link #findRefusal}, {@link #hold} and
 * {@link #release}.
 */
public final class Seat {
    /** The open calls of the connection, counted by the {@link ResponseBudget}. */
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

    /** The connection has its thread, on which {@code close} is run should it have to go. */
    public void take(ScheduledExecutorService thread, Runnable close) {
        var unused = dismissed.thenRunAsync(close, thread);
        Duration time = limits().handshakeTime();
        late = thread.schedule(
                () -> room.dismiss(this, Limit.HANDSHAKE_TIME, "no greeting within " + time.toSeconds() + " s"),
                time.toNanos(),
                TimeUnit.NANOSECONDS);
    }

    /** The other end speaks the protocol. Only the first time counts. */
    public void greeted(boolean encrypted) {
        if (!greeted) {
            greeted = true;
            room.greeted(this, encrypted);
        }
    }

    /** Why its calls are not served. One that was turned away gets a place that has become free since. */
    public Optional<String> findRefusal() {
        if (refusal != null) {
            room.admitIfThereIsRoom(this);
        }
        return Optional.ofNullable(refusal);
    }

    /** A part of a request has come; false when that request is to be ended. The bytes count until they are released, either way. */
    public boolean hold(long bytes) {
        boolean fits = room.hold(bytes, heldBytes.addAndGet(bytes));
        if (!fits) {
            met(Limit.REQUEST_MEMORY, "unfinished requests take more than " + limits().unfinishedBytes() + " bytes");
        }
        return fits;
    }

    public void release(long bytes) {
        if (bytes > 0) {
            room.hold(-bytes, heldBytes.addAndGet(-bytes));
        }
    }

    /** Notes a limit that the transport enforces. */
    public void met(Limit limit, String why) {
        room.refusals().note(limit, address, why);
    }

    /** The socket is closed. */
    public void leave() {
        if (late != null) {
            late.cancel(false);
        }
        room.left(this);
    }

    InetAddress address() {
        return address;
    }

    /** Under the lock of the room. The first reason stays. */
    void turnAway(Limit limit, String why) {
        if (refusal == null) {
            refusal = why;
            met(limit, why);
        }
    }

    /** Under the lock of the room. */
    void admit() {
        refusal = null;
    }

    void dismiss() {
        dismissed.complete(true);
    }
}
