package io.serviceregistry.node.raft;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the connections to unresponsive members, so that the next message reconnects.
 *
 * <p>Ratis 3.3.0 keeps a connection for as long as TCP does: its channels have neither keepalive nor a handshake timeout, and neither is
 * configurable. A connection that the kernel accepted for a suspended process, or whose packets were dropped for a while, can stay dead for
 * minutes after the member is back, and delays elections and replication.
 *
 * <p>A voter whose requests keep failing is disconnected too. The connection may lead to another node that has taken over the address, and
 * gRPC resolves a name again only when a connection fails. Without a connection, gRPC backs off for up to two minutes.
 *
 * <p>An unnecessary disconnect is harmless, because Raft retransmits lost messages. Thread-safe.
 */
final class SilentMembers {
    private static final Logger LOG = LoggerFactory.getLogger(SilentMembers.class);
    private static final Duration LEAST_PATIENCE_WITH_FOLLOWERS = Duration.ofSeconds(5);

    /** The times of the first and the last vote request that a member has not responded to. */
    private record Asked(long firstNanos, long lastNanos) {}

    private final Clock clock;
    private final long patienceWithVotersNanos;
    private final long patienceWithFollowersNanos;
    private final Consumer<RaftPeerId> hangUp;
    private final Map<RaftPeerId, Asked> voters = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Long> failingSinceNanos = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Long> hungUpNanos = new ConcurrentHashMap<>();

    /**
     * Creates an instance that considers all members responsive.
     *
     * @param requestTimeout how long a voter may be unresponsive
     * @param electionTimeout the maximum election timeout
     * @param hangUp closes the connections to a member without blocking
     */
    SilentMembers(Clock clock, Duration requestTimeout, Duration electionTimeout, Consumer<RaftPeerId> hangUp) {
        this.clock = clock;
        this.patienceWithVotersNanos = requestTimeout.toNanos();
        // A healthy follower responds twice within the minimum election timeout.
        Duration manyHeartbeats = electionTimeout.multipliedBy(2);
        this.patienceWithFollowersNanos = manyHeartbeats.compareTo(LEAST_PATIENCE_WITH_FOLLOWERS) > 0
                ? manyHeartbeats.toNanos()
                : LEAST_PATIENCE_WITH_FOLLOWERS.toNanos();
        this.hangUp = hangUp;
    }

    /** Records a vote request to a member. Requests of an election long ago are forgotten. */
    void asked(RaftPeerId voter) {
        long now = clock.monotonicNanos();
        voters.compute(
                voter,
                (id, before) -> new Asked(
                        before == null || now - before.lastNanos > patienceWithVotersNanos ? now : before.firstNanos,
                        now));
    }

    /** Records that a member has granted or denied its vote. */
    void answered(RaftPeerId voter) {
        voters.remove(voter);
        failingSinceNanos.remove(voter);
    }

    /** Records that a vote request failed, with an error from the node at the member's address or for lack of a connection. */
    void failed(RaftPeerId voter, Status status) {
        voters.remove(voter);
        long now = clock.monotonicNanos();
        long failingNanos = now - failingSinceNanos.computeIfAbsent(voter, first -> now);
        hangUpAfter(
                voter,
                failingNanos,
                patienceWithVotersNanos,
                () -> "vote requests fail with " + status.getCode() + ": " + status.getDescription());
    }

    /** Records that a vote request timed out or was cancelled. An election round times out long before its requests do, and retries. */
    void unanswered(RaftPeerId voter) {
        Asked asked = voters.get(voter);
        if (asked != null) {
            silent(voter, clock.monotonicNanos() - asked.firstNanos, patienceWithVotersNanos);
        }
    }

    /** Disconnects the followers that have been unresponsive for too long. Called on the leader. */
    void look(Iterable<ServerRpcProto> followers) {
        for (ServerRpcProto follower : followers) {
            silent(
                    RaftPeerId.valueOf(follower.getId().getId()),
                    Duration.ofMillis(follower.getLastRpcElapsedTimeMs()).toNanos(),
                    patienceWithFollowersNanos);
        }
    }

    private void silent(RaftPeerId member, long silentNanos, long patienceNanos) {
        hangUpAfter(
                member,
                silentNanos,
                patienceNanos,
                () -> "no response for " + Duration.ofNanos(silentNanos).toMillis() + " ms");
    }

    private void hangUpAfter(RaftPeerId member, long silentNanos, long patienceNanos, Supplier<String> reason) {
        long now = clock.monotonicNanos();
        Long before = hungUpNanos.get(member);
        if (silentNanos >= patienceNanos && (before == null || now - before >= patienceNanos)) {
            hungUpNanos.put(member, now);
            boolean answeredSince = before == null || now - before > silentNanos;
            if (answeredSince) { // log only once while a member is down
                LOG.info("Closed the Raft connections to {}: {}", member, reason.get());
            }
            hangUp.accept(member);
        }
    }
}
