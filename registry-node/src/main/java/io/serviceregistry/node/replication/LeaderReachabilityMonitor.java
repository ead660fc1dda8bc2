package io.serviceregistry.node.replication;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership if the followers cannot reach this leader's peer port. Raft does not notice that, because the leader opens its
 * connections, but the followers can neither forward writes nor confirm reads.
 *
 * <p>Every member calls the leader at least once a second. A follower counts as blocked only if it makes no call although it keeps
 * responding promptly to the leader's calls. So overload, which delays both directions, moves nothing, and the successor is reachable.
 *
 * <p>{@link #tick} must be called once a second by one thread, and {@link #onCall} by any. Neither blocks.
 */
public final class LeaderReachabilityMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderReachabilityMonitor.class);

    /** Consecutive ticks with a response but without a call. Long enough for the follower to replace a dead connection. */
    static final int BLOCKED_TICKS = 4;

    /** Maximum ticks between two transfers. The interval grows, because the leader accepts no writes during a transfer. */
    static final int RETRY_TICKS = 30;

    /** A transfer can lose its election, so the first retry comes before a lease of the default TTL expires. */
    static final int FIRST_RETRY_TICKS = 5;

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);

    private final ConsensusView consensus;
    private final PeerTransport peers;
    private final BiFunction<Optional<String>, Duration, CompletableFuture<Void>> transfer;
    private final Map<String, Follower> followers = new ConcurrentHashMap<>();
    private int ticksUntilRetry;
    private int retryTicks = FIRST_RETRY_TICKS;
    private int transfers;

    /** @param transfer see {@link ConsensusControl#transferLeadership} */
    public LeaderReachabilityMonitor(
            ConsensusView consensus,
            PeerTransport peers,
            BiFunction<Optional<String>, Duration, CompletableFuture<Void>> transfer) {
        this.consensus = consensus;
        this.peers = peers;
        this.transfer = transfer;
    }

    /** Records that a request of a node has arrived at the peer port. */
    public void onCall(String nodeId) {
        Follower follower = followers.get(nodeId);
        if (follower != null) {
            follower.called.set(true);
        }
    }

    /** Transfers leadership to a blocked follower if this leader and the followers that reach it are no majority. */
    public void tick() {
        ticksUntilRetry = Math.max(-RETRY_TICKS, ticksUntilRetry - 1);
        retryTicks = ticksUntilRetry == -RETRY_TICKS ? FIRST_RETRY_TICKS : retryTicks;
        Set<String> voters =
                consensus.isLeaderReady() ? consensus.committedVoters().orElse(Collections.emptySortedSet()) : Set.of();
        followers.keySet().retainAll(voters);
        voters.stream()
                .filter(voter -> !voter.equals(consensus.nodeId()))
                .forEach(
                        voter -> followers.computeIfAbsent(voter, Follower::new).tick());
        long reaching = 1
                + followers.values().stream()
                        .filter(follower -> follower.silentTicks < BLOCKED_TICKS)
                        .count();
        if (2 * reaching <= voters.size() && ticksUntilRetry <= 0) {
            List<String> blocked = followers.values().stream()
                    .filter(follower -> follower.blockedTicks >= BLOCKED_TICKS)
                    .map(follower -> follower.id)
                    .sorted()
                    .toList();
            if (!blocked.isEmpty()) {
                // In turn, because one of them may reject the transfer or pass leadership back.
                transferTo(blocked.get(transfers++ % blocked.size()));
            }
        }
    }

    private void transferTo(String follower) {
        ticksUntilRetry = retryTicks;
        retryTicks = Math.min(RETRY_TICKS, 2 * retryTicks);
        LOG.warn("The followers cannot reach this leader's peer port: transferring leadership to {}", follower);
        var unused = transfer.apply(Optional.of(follower), TRANSFER_TIMEOUT).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to transfer leadership to {}: {}", follower, failure.toString());
            }
        });
    }

    private final class Follower {
        private final String id;
        private final AtomicBoolean called = new AtomicBoolean(true);
        private CompletableFuture<Boolean> responded = CompletableFuture.completedFuture(false);
        private int silentTicks;
        private int blockedTicks;

        Follower(String id) {
            this.id = id;
        }

        void tick() {
            silentTicks = called.getAndSet(false) ? 0 : silentTicks + 1;
            blockedTicks = silentTicks > 1 && responded.getNow(false) ? blockedTicks + 1 : 0;
            if (silentTicks > 0) {
                responded = peers.currentTerm(id, PROBE_TIMEOUT)
                        .handle((term, failure) -> failure == null && term == consensus.term());
            }
        }
    }
}
