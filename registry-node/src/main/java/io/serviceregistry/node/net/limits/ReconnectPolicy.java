package io.serviceregistry.node.net.limits;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node makes a client reconnect, because the node has no leader or {@link ClientShedding stays behind}. A client that knows
 * only a load balancer may retry on the same connection or stream, which never reaches another node.
 *
 * <p>A node without a leader does nothing if it knows that the other members have no quorum either. If they are silent, it cannot tell a partition from
 * their loss. So it ends no watch or read, and limits the reconnects: they follow the clients' own failures, spare the clients that use the
 * node's own address, and stop early in the outage.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ReconnectPolicy {

    /** Covers the detection of a failed leader, and an election with one split vote. */
    private static final int ELECTION_TIMEOUTS = 3;

    /**
     * The time after an election in which a new connection may still have come here by chance. The node is ready for three more seconds,
     * and a load balancer needs two to notice the change. A later connection suggests that no node is ready.
     */
    private static final long DETECTION_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * The part of an outage in which connections are closed. Long enough for the next renewal of most clients. A load balancer without a
     * ready node may accept no new connection, so a client that loses its own also loses its stale reads.
     */
    private static final long CLOSING_NANOS = Duration.ofSeconds(30).toNanos();

    private record Node(
            Set<String> addresses,
            long electionNanos,
            Supplier<OptionalLong> leaderlessSince,
            BooleanSupplier othersMayHaveQuorum) {}

    private final Clock clock;
    private final ClientShedding shedding;
    private volatile Node node = new Node(Set.of(), 0, OptionalLong::empty, () -> false);

    public ReconnectPolicy(Clock clock) {
        this.clock = clock;
        this.shedding = new ClientShedding(clock);
    }

    public ClientShedding shedding() {
        return shedding;
    }

    /**
     * Enables the policy.
     *
     * @param addresses the {@code host:port} that this node advertises for each of its client ports
     * @param leaderlessSince supplies the monotonic time of the last contact with a quorum, or empty while a leader is known
     */
    public void attach(
            Set<String> addresses,
            Duration electionTimeout,
            Supplier<OptionalLong> leaderlessSince,
            BooleanSupplier othersMayHaveQuorum) {
        node = new Node(
                Set.copyOf(addresses),
                ELECTION_TIMEOUTS * electionTimeout.toNanos(),
                leaderlessSince,
                othersMayHaveQuorum);
    }

    public boolean isLeaderless() {
        return node.leaderlessSince().get().isPresent();
    }

    /** Returns true if a renewal stream should be closed. The authority is the {@code host:port} that its client has dialed. */
    public boolean closesStream(@Nullable String authority) {
        return findOutageStart(authority).isPresent();
    }

    /** Returns true if a connection should accept no further requests. */
    public boolean closesConnection(@Nullable String authority, long openedNanos) {
        OptionalLong start = findOutageStart(authority);
        return start.isPresent()
                && nowNanos() - start.getAsLong() < CLOSING_NANOS
                && openedNanos - start.getAsLong() < node.electionNanos() + DETECTION_NANOS;
    }

    /**
     * Returns true if a stream or connection should be closed with an error at its next renewal, because the node stays behind. One that was
     * opened later stays open, because its client may have no other node.
     */
    public boolean shedsRenewals(long openedNanos) {
        OptionalLong start = shedding.sinceNanos();
        return start.isPresent() && openedNanos - start.getAsLong() < 0;
    }

    /** Returns true if a connection should accept no further requests because the node stays behind. */
    public boolean shedsConnection(@Nullable String authority, long openedNanos) {
        return shedsRenewals(openedNanos - DETECTION_NANOS) && !isDirect(authority);
    }

    public long nowNanos() {
        return clock.monotonicNanos();
    }

    private OptionalLong findOutageStart(@Nullable String authority) {
        OptionalLong start = node.leaderlessSince().get();
        boolean lasting = start.isPresent() && nowNanos() - start.getAsLong() >= node.electionNanos();
        return lasting && !isDirect(authority) && node.othersMayHaveQuorum().getAsBoolean()
                ? start
                : OptionalLong.empty();
    }

    private boolean isDirect(@Nullable String authority) {
        return authority != null && node.addresses().contains(authority);
    }
}
