package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RenewalListener;
import io.serviceregistry.client.lock.RegistrySession;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A session that the lease renewer keeps alive, and whose loss is decided by the local clock. Thread-safe.
 *
 * <p>Invariant: once the session is lost or closed, it never counts as open again. Every reader and every renewal first compares the clock
 * with the deadline under the lock, so neither a late timer nor a late response can extend it.
 */
final class RenewedSession implements RegistrySession, RenewalListener {
    private static final ClientLog log = ClientLog.of(RenewedSession.class);

    /** The session is lost a fifth of its TTL early, which gives the application time to stop and covers clock drift. */
    private static final int SAFETY_MARGIN_DIVISOR = 5;

    /** Maximum interval between checks of the deadline. Timers cannot be cancelled, and must not retain closed sessions for hours. */
    private static final long MAX_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(15);

    /** The parts of the client that a session uses. Loss listeners run on {@code callbacks}. */
    record Environment(SerialScheduler scheduler, LeaseRenewer renewer, Executor callbacks, Duration closeTimeout) {}

    private final long id;
    private final long ttlNanos;
    private final Environment environment;
    private final Supplier<CompletableFuture<?>> closeInRegistry;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private long expiresNanos; // guarded by this; the earliest time at which the registry may expire the session
    private boolean open = true; // guarded by this
    private @Nullable CompletableFuture<Void> closing; // guarded by this

    RenewedSession(
            long id,
            Duration ttl,
            long sentNanos,
            Environment environment,
            Supplier<CompletableFuture<?>> closeInRegistry) {
        this.id = id;
        this.ttlNanos = ttl.toNanos();
        this.expiresNanos = sentNanos + ttlNanos;
        this.environment = environment;
        this.closeInRegistry = closeInRegistry;
    }

    synchronized void start(ClusterIdentity cluster) {
        if (open) {
            long sentNanos = expiresNanos - ttlNanos;
            environment
                    .scheduler()
                    .execute(() -> environment.renewer().startRenewing(id, cluster, ttlNanos, sentNanos, this));
            checkDeadline();
        }
    }

    @Override
    public long id() {
        return id;
    }

    @Override
    public synchronized boolean isOpen() {
        if (nanosUntilLoss() <= 0) {
            lose("no renewal was acknowledged in time", false);
        }
        return open;
    }

    @Override
    public synchronized Duration remainingTtl() {
        return Duration.ofNanos(Math.max(0, expiresNanos - nowNanos()));
    }

    @Override
    public void onLoss(Runnable listener) {
        Objects.requireNonNull(listener, "listener");
        var unused = lost.thenRun(listener).exceptionally(error -> {
            log.error("A loss listener of session {} threw an exception", id, error);
            return null;
        });
    }

    @Override
    public void close() {
        // Waits even if the thread is interrupted, because a caller that exits now would leave its lock held until the
        // TTL ends.
        closeAsync()
                .copy()
                .completeOnTimeout(null, environment.closeTimeout().toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }

    /** Closes the session. The future completes normally when the request has succeeded or failed. */
    synchronized CompletableFuture<Void> closeAsync() {
        if (closing == null) {
            stopRenewing();
            expiresNanos = nowNanos();
            closing = closeInRegistry.get().handle((response, error) -> {
                if (error != null) {
                    log.debug("Failed to close session {}; it expires unless it has ended: {}", id, error.toString());
                }
                finished.complete(null);
                return null;
            });
        }
        return closing;
    }

    /** Returns a future that completes as soon as the session is lost or closed. It runs no code of the application. */
    CompletableFuture<Void> ended() {
        return ended;
    }

    /** Returns a future that completes when the loss listeners have returned, or when the request to close the session has ended. */
    CompletableFuture<Void> finished() {
        return finished;
    }

    /**
     * Reports the loss, unless the session is already lost or closed. The session is not closed in the registry, because the application
     * may use the rest of the TTL to stop.
     *
     * @param endedInRegistry true if the session's locks may already have other holders
     */
    synchronized void lose(String cause, boolean endedInRegistry) {
        if (endedInRegistry) {
            expiresNanos = nowNanos();
        }
        if (!open) {
            return;
        }
        stopRenewing();
        new ListenerNotifier(environment.callbacks(), environment.callbacks()).dispatch(() -> {
            lost.complete(null);
            log.warn("Lost session {}: {}", id, cause);
            finished.complete(null);
        });
    }

    @Override
    public boolean isLossFinal() {
        return true;
    }

    @Override
    public synchronized void onRenewed(long leaseId, boolean recovered) {
        if (isOpen()) {
            expiresNanos = environment.renewer().renewedNanos(id) + ttlNanos;
        }
    }

    @Override
    public void onUnreachable(long leaseId, long lastRenewedNanos) {
        // Only the deadline decides, so that a leader change loses nothing.
    }

    @Override
    public void onReplaced(long leaseId) {
        onLeaseUnknown(leaseId);
    }

    @Override
    public void onLeaseUnknown(long leaseId) {
        lose("it was closed or has expired in the registry", true);
    }

    private synchronized void checkDeadline() {
        if (isOpen()) {
            environment.scheduler().schedule(Math.min(nanosUntilLoss(), MAX_CHECK_INTERVAL_NANOS), this::checkDeadline);
        }
    }

    private void stopRenewing() {
        open = false;
        ended.complete(null);
        environment.scheduler().execute(() -> environment.renewer().stopRenewing(id));
    }

    private long nanosUntilLoss() {
        return expiresNanos - ttlNanos / SAFETY_MARGIN_DIVISOR - nowNanos();
    }

    private long nowNanos() {
        return environment.scheduler().nowNanos();
    }
}
