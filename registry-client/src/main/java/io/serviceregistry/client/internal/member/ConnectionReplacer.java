package io.serviceregistry.client.internal.member;

import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.FailureDiagnosis;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.NodeTransport;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.internal.ExponentialDelay;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Moves a client that knows only one address away from a node that hangs or has no leader. The address may be a load balancer, behind
 * which only a new connection reaches another node.
 *
 * <p>A failure starts a search. Each round requests the status over the current connection, and the search ends if that node is ready.
 * Otherwise the round tries a new connection. The current one stays in use until a new one has reached a ready node, so a slow cluster
 * loses no work, and watches and stale reads continue while no node has a leader. No connection is tried while a read replica
 * reports that the voters have no quorum.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ConnectionReplacer {

    /** A node that needs longer for its status counts as hung. The status needs neither the disk nor another node. */
    private static final long HUNG_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Fits four connections between a failed renewal and the loss of a session with the default TTL. */
    private static final long FIRST_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** Less than the default TTL, because a quorum may return without the current node. */
    private static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Added to the interval, so that a slow handshake eventually has enough time. */
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The wait for a client's first handshake, which may be queued behind those of a starting fleet. The rounds add jitter. */
    private static final long FIRST_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Tries a new connection, and uses it from then on if the predicate accepts the status of its node. */
    public interface Dialer {
        void replaceIf(String address, long timeoutNanos, Predicate<StatusResponse> isBetter);
    }

    private final NodeSelector selector;
    private final NodeTransport transport;
    private final Dialer dialer;
    private final BooleanSupplier hasConnected;
    private final SerialScheduler scheduler;
    private final RandomGenerator random;
    private final AtomicReference<@Nullable Search> current = new AtomicReference<>();

    public ConnectionReplacer(
            NodeSelector selector,
            NodeTransport transport,
            Dialer dialer,
            BooleanSupplier hasConnected,
            SerialScheduler scheduler,
            RandomGenerator random) {
        this.selector = selector;
        this.transport = transport;
        this.dialer = dialer;
        this.hasConnected = hasConnected;
        this.scheduler = scheduler;
        this.random = random;
    }

    /** Starts a search, unless one is running or the client has other addresses to try. */
    public void onFailure() {
        Search search = new Search();
        if (selector.ring().size() == 1 && current.compareAndSet(null, search)) {
            scheduler.execute(() -> search.runRound(0));
        }
    }

    private final class Search {
        private volatile long handshakeDeadlineNanos = scheduler.nowNanos() + FIRST_HANDSHAKE_NANOS;

        void runRound(int round) {
            List<String> ring = selector.ring();
            if (!isRunning() || ring.size() > 1) {
                end();
                return;
            }
            long intervalNanos = ExponentialDelay.nanos(FIRST_INTERVAL_NANOS, round, MAX_INTERVAL_NANOS);
            scheduler.schedule(intervalNanos - random.nextLong(intervalNanos / 4), () -> runRound(round + 1));
            long timeoutNanos = CONNECT_NANOS + intervalNanos;
            var unused = findFailedNode(ring.get(0), HUNG_AFTER_NANOS + timeoutNanos)
                    .thenAccept(failed -> {
                        if (isRunning() && !selector.awaitsQuorum(scheduler.nowNanos()) && mayDial()) {
                            handshakeDeadlineNanos = scheduler.nowNanos() + timeoutNanos;
                            dialer.replaceIf(
                                    ring.get(0), timeoutNanos, status -> isOtherReadyNode(status, failed) && end());
                        }
                    });
        }

        /**
         * Completes with the id of the current node if it is not ready, or with an empty string if it does not respond in time. Ends the
         * search if the node is ready, even if it responds late, or if the connection fails, after which the client reconnects anyway.
         */
        private CompletableFuture<String> findFailedNode(String address, long timeoutNanos) {
            CompletableFuture<String> failed = new CompletableFuture<>();
            scheduler.schedule(HUNG_AFTER_NANOS, () -> failed.complete(""));
            var unused = transport
                    .send(address, AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), timeoutNanos)
                    .whenComplete((status, error) -> {
                        if (error == null) {
                            selector.observeStatus(status, scheduler.nowNanos());
                        }
                        if (error == null && !status.getReady()) {
                            failed.complete(status.getHeader().getNodeId());
                        } else if (!(error instanceof AttemptFailure failure && FailureDiagnosis.isTimeout(failure))) {
                            end();
                        }
                    });
            return failed;
        }

        /** A client that has never connected waits for each handshake. Others have leases to lose if one reaches the hung node again. */
        private boolean mayDial() {
            return hasConnected.getAsBoolean() || scheduler.nowNanos() - handshakeDeadlineNanos >= 0;
        }

        private boolean isOtherReadyNode(StatusResponse status, String failed) {
            return status.getReady() && !status.getHeader().getNodeId().equals(failed);
        }

        private boolean isRunning() {
            return equals(current.get());
        }

        /** Returns false if the search had already ended. */
        private boolean end() {
            return current.compareAndSet(this, null);
        }
    }
}
