package io.serviceregistry.client.internal.call;

import io.grpc.Status;
import io.serviceregistry.client.internal.concurrent.RecoveringScheduler;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.internal.SystemErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Dials for a client that has no connection. Its renewals, watches, calls and member discovery wait here, and resume together on the first
 * connection. The most urgent waiter sets the pace, and nothing is dialed without a waiter.
 *
 * <p>The dialer goes around the ring. It continues at once after a failure until all nodes have failed, and from then on with a delay. A
 * handshake that times out stays in progress beside the next one, because a busy node may have queued it.
 *
 * <p>The state is confined to the scheduler's thread.
 */
public final class NodeDialer implements ConnectionGate {
    /** Ends a handshake whose node has vanished without closing the socket. */
    static final long MAX_HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A longer ring gets shorter delays, so that a round takes no longer than with this many nodes. */
    private static final int DELAYS_PER_ROUND = 3;

    private final NodeSelector selector;
    private final Function<String, CompletableFuture<?>> connect;
    private final RecoveringScheduler loop;
    private final RandomGenerator random;
    private final long attemptNanos;

    private final Set<Waiter> waiters = new LinkedHashSet<>();
    private final Map<String, Dial> dials = new HashMap<>();
    private final Set<String> failed = new HashSet<>();
    private final Set<String> stopped = new HashSet<>(); // the failed nodes whose hosts are reachable
    private @Nullable Dial awaited; // the latest dial, until it fails or times out
    private @Nullable Failure lastFailure;
    private int failures;
    private int nextIndex;
    private @Nullable Long plannedNanos;
    private volatile long slowUntilNanos;

    private record Dial(String address, CompletableFuture<?> handshake, long startNanos) {}

    /** @param delayFactor the random part of the redial delay that applies after this failure */
    private record Failure(String address, AttemptFailure cause, long atNanos, double delayFactor) {}

    /**
     * Creates an idle dialer.
     *
     * @param connect starts a handshake, which fails with an {@link AttemptFailure} and can be cancelled
     * @param attemptTimeout limits the timeout of a handshake unless all nodes restart
     */
    public NodeDialer(
            NodeSelector selector,
            Function<String, CompletableFuture<?>> connect,
            SerialScheduler scheduler,
            RandomGenerator random,
            Duration attemptTimeout) {
        this.selector = selector;
        this.connect = connect;
        this.loop = new RecoveringScheduler(scheduler, this::recover);
        this.random = random;
        this.attemptNanos = attemptTimeout.toNanos();
        this.slowUntilNanos = scheduler.nowNanos();
    }

    @Override
    public boolean await(String address, Waiter waiter) {
        if (selector.findConnected().isPresent() || !selector.ring().contains(address)) {
            return false;
        }
        loop.execute(() -> add(address, waiter));
        return true;
    }

    @Override
    public boolean areNodesSlow() {
        return loop.nowNanos() - slowUntilNanos < 0;
    }

    /** Resumes the waiters on a connection that was established elsewhere, for example by a call to a specific node. */
    public void onConnectionReady() {
        loop.execute(() -> selector.findConnected().ifPresent(this::resume));
    }

    private void add(String address, Waiter waiter) {
        boolean first = waiters.stream().noneMatch(Waiter::isWaiting);
        waiters.add(waiter);
        if (first) {
            startRound(address);
        }
        Optional<String> connected = selector.findConnected();
        if (connected.isPresent()) {
            resume(connected.get());
            return;
        }
        long delayNanos = delayNanos(waiter);
        if (delayNanos <= 0) {
            advance();
        } else {
            planAfter(delayNanos);
        }
        if (lastFailure != null && isOutage()) {
            waiter.onUnreachable(lastFailure.address(), lastFailure.cause());
        }
    }

    /** The node whose failure has just ended the last connection need not be dialed to count as failed. */
    private void startRound(String address) {
        failed.retainAll(dials.keySet()); // their handshakes have timed out
        lastFailure = failed.isEmpty() ? null : lastFailure;
        stopped.clear();
        selector.takeFailedConnection().ifPresent(stopped::add);
        failed.addAll(stopped);
        failures = failed.size();
        nextIndex = selector.ring().indexOf(address);
    }

    /** Dials if a waiter's timeout or delay has passed, and plans the next check. */
    private void advance() {
        waiters.removeIf(waiter -> !waiter.isWaiting());
        if (waiters.isEmpty()) {
            return;
        }
        long delayNanos = waiters.stream().mapToLong(this::delayNanos).min().orElseThrow();
        if (delayNanos > 0) {
            planAfter(delayNanos);
            return;
        }
        if (awaited != null) {
            recordTimeout(awaited);
        }
        findNext().ifPresent(address -> {
            dial(address);
            advance();
        });
    }

    private long delayNanos(Waiter waiter) {
        int nodes = selector.ring().size();
        if (awaited != null) {
            return timeoutNanos(waiter, awaited, nodes / 2) - (loop.nowNanos() - awaited.startNanos());
        }
        if (lastFailure == null || !isOutage()) {
            return 0;
        }
        double factor = lastFailure.delayFactor() * DELAYS_PER_ROUND / Math.max(DELAYS_PER_ROUND, nodes);
        return (long) (factor * waiter.redialNanos(failures)) - (loop.nowNanos() - lastFailure.atNanos());
    }

    /** Returns how long a waiter lets a handshake take before the next dial, given that a minority of the nodes may hang. */
    private long timeoutNanos(Waiter waiter, Dial dial, int minority) {
        long usualNanos = Math.min(attemptNanos, waiter.handshakeNanos(false));
        if (!isRestart()) {
            return usualNanos;
        }
        int dialsToMajority = minority + 1 - dials.size();
        if (dialsToMajority <= 0) {
            return 2 * waiter.handshakeNanos(true); // a pending majority includes a node of every quorum
        }
        // If the refusals came from a firewall, leases are still expiring, so the remaining dials must fit before the
        // next expiry.
        long spareNanos = waiter.nanosToExpiry(dial.startNanos()) - dialsToMajority * usualNanos;
        return Math.min(waiter.handshakeNanos(true) / minority, Math.max(usualNanos, spareNanos));
    }

    private boolean isOutage() {
        return lastFailure != null && failed.containsAll(selector.ring());
    }

    /** Other errors may come from the client's own network, and a single address may be a proxy. The cluster then keeps expiring leases. */
    private boolean isRestart() {
        return stopped.size() > 1 && stopped.containsAll(selector.ring());
    }

    /** Returns the next node without a handshake in progress, preferably one that has not failed. */
    private Optional<String> findNext() {
        List<String> ring = new ArrayList<>(selector.ring());
        Collections.rotate(ring, -nextIndex);
        ring.removeIf(dials::containsKey);
        // Not Comparator.comparing: no class archive holds its serializable lambda, which delays the first call.
        return ring.stream()
                .filter(address -> !failed.contains(address))
                .findFirst()
                .or(() -> ring.stream().findFirst());
    }

    private void dial(String address) {
        nextIndex = selector.ring().indexOf(address) + 1;
        Dial dial = new Dial(address, connect.apply(address), loop.nowNanos());
        dials.put(address, dial);
        awaited = dial;
        var unused = dial.handshake().whenComplete((ready, error) -> loop.execute(() -> onDialEnded(dial, error)));
        loop.schedule(MAX_HANDSHAKE_NANOS, () -> dial.handshake().cancel(false));
    }

    private void onDialEnded(Dial dial, @Nullable Throwable error) {
        if (dial != dials.get(dial.address())) {
            return;
        }
        if (error == null) {
            resume(dial.address());
            return;
        }
        dials.remove(dial.address());
        if (error instanceof AttemptFailure failure) {
            recordFailure(dial, failure);
        } else {
            recordTimeout(dial);
        }
        advance();
    }

    private void recordTimeout(Dial dial) {
        String text = TransportErrorFormatter.timeout(loop.nowNanos() - dial.startNanos());
        recordFailure(dial, new AttemptFailure(Status.DEADLINE_EXCEEDED.withDescription(text), null, false));
    }

    private void recordFailure(Dial dial, AttemptFailure failure) {
        String address = dial.address();
        awaited = dial == awaited ? null : awaited;
        failed.add(address);
        failures++;
        if (SystemErrors.isConnectionRefused(failure.getCause())) {
            stopped.add(address);
        }
        lastFailure = new Failure(address, failure, loop.nowNanos(), (1 + random.nextDouble()) / 2);
        if (FailureDiagnosis.isNotARegistryNode(failure)) {
            selector.markWrongAddress(address);
        } else {
            selector.markFailed(address, loop.nowNanos());
        }
        boolean outage = isOutage();
        for (Waiter waiter : waiters) {
            waiter.onDialFailed(address, failure);
            if (outage) {
                waiter.onUnreachable(address, failure);
            }
        }
    }

    private void resume(String address) {
        Dial winner = dials.remove(address);
        if (isRestart() || dials.size() > selector.ring().size() / 2 || (winner != null && winner != awaited)) {
            slowUntilNanos = loop.nowNanos() + AttemptTimeouts.SLOW_PERIOD_NANOS;
        }
        stopped.clear();
        dials.values().forEach(dial -> dial.handshake().cancel(false)); // saves their nodes the handshakes
        dials.clear();
        awaited = null;
        waiters.forEach(waiter -> waiter.onConnected(address));
        waiters.clear();
    }

    private void planAfter(long delayNanos) {
        Long mine = loop.nowNanos() + delayNanos;
        if (plannedNanos == null || mine - plannedNanos < 0) {
            plannedNanos = mine;
            loop.schedule(delayNanos, () -> {
                if (mine.equals(plannedNanos)) {
                    plannedNanos = null;
                    advance();
                }
            });
        }
    }

    private void recover() {
        planAfter(RecoveringScheduler.RETRY_DELAY_NANOS);
    }
}
