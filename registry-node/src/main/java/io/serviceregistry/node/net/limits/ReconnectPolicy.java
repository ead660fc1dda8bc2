package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.net.limits.ReconnectSignal.Cause;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node makes a client reconnect, in every protocol. A client that knows only a load balancer may keep using one connection
 * or stream, which never reaches another node. The protocol servers report an {@link Event}, and carry out the returned {@link Action}.
 *
 * <p>A node sends clients away if it {@link ClientShedding stays behind}, or if it is isolated: it has no leader, but the other members may
 * have a quorum. An isolated node closes a connection as soon as a request fails. It closes the others, and ends their waiting queries and
 * watches, once load balancers have had time to notice that it is not ready. Earlier, those clients might come back at once.
 *
 * <p>A node that knows that there is no quorum keeps its clients, for their stale reads. If the other members are silent, it cannot tell a
 * partition from their loss, even if it reaches a leaderless voter, which may be on its side of a partition. So it spreads the reconnects,
 * and leaves a client that has come back alone for a while. If it knows its load balancer, it keeps its clients while that rejects new
 * ones. It also keeps the clients that use its own address, which would only reach it again.
 *
 * <p>A node that stops behind a load balancer also sends its clients away, {@link #sendAwayBeforeStop before} it rejects requests.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ReconnectPolicy {

    /** An occasion on which a client can be sent away. */
    public enum Event {
        /** A request is served, with any result. */
        REQUEST,
        /** A request has failed through no fault of its client. */
        FAILED_REQUEST,
        /** A renewal has arrived, as a request or on a stream. */
        RENEWAL,
        /** A renewal on a stream has failed for lack of a leader. */
        FAILED_STREAM_RENEWAL
    }

    /** The treatment of the connection or stream on which an event has occurred. */
    public enum Action {
        KEEP,
        /** Closes it after the response. */
        CLOSE,
        /**
         * Responds with an error, and closes it, because only an error makes a client try its next node. The request is still carried out,
         * in case the client has no other node.
         */
        FAIL_AND_CLOSE
    }

    /** What a new client of the load balancer would experience. */
    public enum BalancerState {
        /** No probe has completed recently. */
        UNKNOWN,
        /** A probe has reached a ready node. */
        SERVES,
        MAY_SERVE,
        REJECTS
    }

    /** Covers the detection of a failed leader, and an election with one split vote. */
    private static final int ELECTION_TIMEOUTS = 3;

    /**
     * The time after an election in which a new connection may still have come here by chance. The node is ready for three more seconds,
     * and a load balancer needs two to notice the change. A later connection suggests that no node is ready.
     */
    private static final long DETECTION_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * The longest time for which an isolated node keeps a connection that was opened during the outage. Its load balancer may have been slow,
     * or may have a ready node by now.
     */
    private static final long MAX_STAY_NANOS = Duration.ofSeconds(30).toNanos();

    /** The number of ticks over which the clients are sent away, so that they do not all reconnect at once. */
    private static final int SPREAD_TICKS = 3;

    private record TrackedConnection(long openedNanos, int turn, AtomicBoolean sentAway, Consumer<Cause> sendAway) {}

    private record Node(
            Set<String> addresses,
            long electionNanos,
            Supplier<OptionalLong> leaderlessSince,
            BooleanSupplier othersMayHaveQuorum,
            Runnable onQuorumElsewhere,
            Supplier<BalancerState> balancer) {}

    private final Clock clock;
    private final ClientShedding shedding;
    private final ReadinessCheckTracker readinessChecks;
    private final Map<ReconnectSignal, TrackedConnection> connections = new ConcurrentHashMap<>();
    private final AtomicInteger turns = new AtomicInteger();
    private final AtomicInteger ticks = new AtomicInteger();
    private volatile Node node =
            new Node(Set.of(), 0, OptionalLong::empty, () -> false, () -> {}, () -> BalancerState.MAY_SERVE);

    /** True if the node is isolated, but its load balancer rejects new clients. */
    private volatile boolean lastResort;

    /** The time of the last tick at which the cluster may have had a quorum. */
    private volatile long quorumPossibleNanos;

    public ReconnectPolicy(Clock clock) {
        this.clock = clock;
        this.quorumPossibleNanos = clock.monotonicNanos();
        this.shedding = new ClientShedding(clock);
        this.readinessChecks = new ReadinessCheckTracker(clock);
    }

    public ReadinessCheckTracker readinessChecks() {
        return readinessChecks;
    }

    public ClientShedding shedding() {
        return shedding;
    }

    /**
     * Enables the policy.
     *
     * @param addresses the {@code host:port} that this node advertises for each of its client ports
     * @param leaderlessSince supplies the monotonic time of the last contact with a quorum, or empty while a leader is known
     * @param onQuorumElsewhere called if the load balancer has a ready node although {@code othersMayHaveQuorum} is false
     * @param balancer supplies the state of the load balancer; called once a second during an outage
     */
    public void attach(
            Set<String> addresses,
            Duration electionTimeout,
            Supplier<OptionalLong> leaderlessSince,
            BooleanSupplier othersMayHaveQuorum,
            Runnable onQuorumElsewhere,
            Supplier<BalancerState> balancer) {
        node = new Node(
                Set.copyOf(addresses),
                ELECTION_TIMEOUTS * electionTimeout.toNanos(),
                leaderlessSince,
                othersMayHaveQuorum,
                onQuorumElsewhere,
                balancer);
    }

    /**
     * Returns the action for an event.
     *
     * @param authority the {@code host:port} that the client has dialed
     * @param openedNanos the time at which the connection or stream was opened
     */
    public Action decide(Event event, @Nullable String authority, long openedNanos) {
        if (event == Event.RENEWAL && isOlderThanShedding(openedNanos)) {
            return Action.FAIL_AND_CLOSE;
        }
        boolean shed = isOlderThanShedding(openedNanos - DETECTION_NANOS);
        boolean closes = switch (event) {
            case REQUEST, RENEWAL -> shed;
            case FAILED_REQUEST ->
                shed
                        || (!lastResort
                                && findIsolationStart().stream()
                                        .anyMatch(start -> openedNanos - start < noticedNanos()));
            case FAILED_STREAM_RENEWAL -> findIsolationStart().isPresent();
        };
        return closes && !isDirect(authority) ? Action.CLOSE : Action.KEEP;
    }

    /** Returns false if a {@link Event#FAILED_REQUEST} would be treated like any other, so that a server need not inspect its response. */
    public boolean needsFailures() {
        return node.leaderlessSince().get().isPresent();
    }

    /**
     * Tracks a connection from its first request until {@link #untrack}, and returns the signal for its waiting queries and watches.
     *
     * @param close makes the connection accept no further requests, and lets the open ones finish; runs on {@code eventLoop}
     */
    public ReconnectSignal track(@Nullable String authority, long openedNanos, Executor eventLoop, Runnable close) {
        if (isDirect(authority)) {
            return ReconnectSignal.NEVER;
        }
        ReconnectSignal signal = new ReconnectSignal();
        Consumer<Cause> sendAway = cause -> eventLoop.execute(() -> {
            close.run(); // first, or the client might repeat its query on this connection
            signal.raise(cause);
        });
        connections.put(signal, new TrackedConnection(openedNanos, nextTurn(turns), new AtomicBoolean(), sendAway));
        return signal;
    }

    public void untrack(ReconnectSignal signal) {
        connections.remove(signal);
    }

    /** Sends the clients of an isolated node away. Must be called once a second. */
    public void tick() {
        checkForQuorumElsewhere();
        OptionalLong isolation = findIsolationStart();
        long start = isolation.orElseGet(this::nowNanos);
        long outageNanos = nowNanos() - start;
        // Earlier, the load balancer might lead to a node that has no quorum either, but is still ready.
        boolean noticed = isolation.isPresent() && outageNanos >= noticedNanos();
        BalancerState balancer = noticed ? node.balancer().get() : BalancerState.UNKNOWN;
        lastResort = balancer == BalancerState.REJECTS;
        if (balancer == BalancerState.SERVES || balancer == BalancerState.MAY_SERVE) {
            sendAway(Cause.ISOLATED, connection -> outageNanos >= dueNanos(connection.openedNanos() - start));
        }
    }

    /** Sends the next group of clients away from a stopping node. Must be repeated until it returns false, because all have left. */
    public boolean sendAwayBeforeStop() {
        sendAway(Cause.STOPPING, connection -> true);
        return !connections.isEmpty();
    }

    public long nowNanos() {
        return clock.monotonicNanos();
    }

    /** Detects voters that have returned out of this node's reach. A ready node shows that only once all have noticed the outage. */
    private void checkForQuorumElsewhere() {
        if (node.leaderlessSince().get().isEmpty() || node.othersMayHaveQuorum().getAsBoolean()) {
            quorumPossibleNanos = nowNanos();
        } else if (nowNanos() - quorumPossibleNanos >= noticedNanos()
                && node.balancer().get() == BalancerState.SERVES) {
            node.onQuorumElsewhere().run();
        }
    }

    private void sendAway(Cause cause, Predicate<TrackedConnection> isDue) {
        int turn = nextTurn(ticks);
        for (TrackedConnection connection : connections.values()) {
            if (connection.turn() == turn
                    && isDue.test(connection)
                    && !connection.sentAway().getAndSet(true)) {
                connection.sendAway().accept(cause);
            }
        }
    }

    /** Returns when a connection is closed. Both times count from the start of the outage. The stay doubles with each return. */
    private long dueNanos(long openedNanos) {
        return openedNanos < noticedNanos() ? noticedNanos() : openedNanos + Math.min(openedNanos, MAX_STAY_NANOS);
    }

    /** Returns the time after the start of an outage by which load balancers should have noticed it. */
    private long noticedNanos() {
        return node.electionNanos() + DETECTION_NANOS;
    }

    /** A client that has connected after the shedding started is served, because it may have no other node. */
    private boolean isOlderThanShedding(long openedNanos) {
        OptionalLong start = shedding.sinceNanos();
        return start.isPresent() && openedNanos - start.getAsLong() < 0;
    }

    private OptionalLong findIsolationStart() {
        OptionalLong start = node.leaderlessSince().get();
        boolean lasting = start.isPresent() && nowNanos() - start.getAsLong() >= node.electionNanos();
        return lasting && node.othersMayHaveQuorum().getAsBoolean() ? start : OptionalLong.empty();
    }

    private boolean isDirect(@Nullable String authority) {
        return authority != null && node.addresses().contains(authority);
    }

    private static int nextTurn(AtomicInteger counter) {
        return Math.floorMod(counter.getAndIncrement(), SPREAD_TICKS);
    }
}
