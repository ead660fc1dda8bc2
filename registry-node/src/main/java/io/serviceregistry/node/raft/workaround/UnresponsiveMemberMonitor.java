package io.serviceregistry.node.raft.workaround;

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
 * <p>Ratis 3.3.1 keeps a connection for as long as TCP does: its channels have neither keepalive nor a handshake timeout, and neither is
 * configurable. A connection that the kernel accepted for a suspended process, or whose packets were dropped for a while, can stay dead for
 * minutes after the member is back, and delays elections and replication.
 *
 * <p>A voter whose requests keep failing is disconnected too. The connection may lead to another node that has taken over the address, and
 * gRPC resolves a name again only when a connection fails. Without a connection, gRPC backs off for up to two minutes.
 *
 * <p>An unnecessary disconnect is harmless, because Raft retransmits lost messages. Thread-safe.
 */
final class UnresponsiveMemberMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(UnresponsiveMemberMonitor.class);
    private static final Duration MIN_FOLLOWER_TIMEOUT = Duration.ofSeconds(5);

    /** The times of the first and the last vote request that a member has not responded to. */
    private record VoteRequests(long firstNanos, long lastNanos) {}

    private record Leadership(long term, long sinceNanos) {}

    private final Clock clock;
    private final long voterTimeoutNanos;
    private final long followerTimeoutNanos;
    private final Consumer<RaftPeerId> disconnect;
    private final Map<RaftPeerId, VoteRequests> voters = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Long> failingSinceNanos = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, Long> disconnectedAtNanos = new ConcurrentHashMap<>();
    private volatile Leadership leadership = new Leadership(-1, 0);

    /**
     * @param requestTimeout how long a voter may be unresponsive
     * @param electionTimeout the maximum election timeout
     * @param disconnect closes the connections to a member without blocking
     */
    UnresponsiveMemberMonitor(
            Clock clock, Duration requestTimeout, Duration electionTimeout, Consumer<RaftPeerId> disconnect) {
        this.clock = clock;
        this.voterTimeoutNanos = requestTimeout.toNanos();
        // A healthy follower responds twice within the minimum election timeout.
        this.followerTimeoutNanos = Math.max(2 * electionTimeout.toNanos(), MIN_FOLLOWER_TIMEOUT.toNanos());
        this.disconnect = disconnect;
    }

    /** Records a vote request to a member. Requests of an election long ago are forgotten. */
    void onVoteRequest(RaftPeerId voter) {
        long now = clock.monotonicNanos();
        voters.compute(
                voter,
                (id, before) -> new VoteRequests(
                        before == null || now - before.lastNanos > voterTimeoutNanos ? now : before.firstNanos, now));
    }

    void onVoteResponse(RaftPeerId voter) {
        voters.remove(voter);
        failingSinceNanos.remove(voter);
    }

    /** Records that a vote request failed, with an error from the node at the member's address or for lack of a connection. */
    void onVoteFailure(RaftPeerId voter, Status status) {
        voters.remove(voter);
        long now = clock.monotonicNanos();
        long failingNanos = now - failingSinceNanos.computeIfAbsent(voter, first -> now);
        Supplier<String> reason = () -> "vote requests fail with " + status.getCode() + ": " + status.getDescription();
        disconnectIfDue(voter, failingNanos, voterTimeoutNanos, reason);
    }

    /** Records that a vote request timed out or was cancelled. An election round times out long before its requests do, and retries. */
    void onVoteTimeout(RaftPeerId voter) {
        VoteRequests requests = voters.get(voter);
        if (requests != null) {
            checkIdleTime(voter, clock.monotonicNanos() - requests.firstNanos, voterTimeoutNanos);
        }
    }

    /** Disconnects the followers that have been unresponsive for too long. Called on the leader. */
    void checkFollowers(long term, Iterable<ServerRpcProto> followers) {
        long now = clock.monotonicNanos();
        if (leadership.term() != term) {
            leadership = new Leadership(term, now);
        }
        // A new leader backdates each follower's last response by the maximum election timeout, which grows on slow
        // disks.
        long leadingNanos = now - leadership.sinceNanos();
        for (ServerRpcProto follower : followers) {
            checkIdleTime(
                    RaftPeerId.valueOf(follower.getId().getId()),
                    Math.min(
                            leadingNanos,
                            Duration.ofMillis(follower.getLastRpcElapsedTimeMs())
                                    .toNanos()),
                    followerTimeoutNanos);
        }
    }

    private void checkIdleTime(RaftPeerId member, long elapsedNanos, long timeoutNanos) {
        long millis = Duration.ofNanos(elapsedNanos).toMillis();
        disconnectIfDue(member, elapsedNanos, timeoutNanos, () -> "no response for " + millis + " ms");
    }

    private void disconnectIfDue(RaftPeerId member, long elapsedNanos, long timeoutNanos, Supplier<String> reason) {
        long now = clock.monotonicNanos();
        Long before = disconnectedAtNanos.get(member);
        if (elapsedNanos >= timeoutNanos && (before == null || now - before >= timeoutNanos)) {
            disconnectedAtNanos.put(member, now);
            boolean respondedSince = before == null || now - before > elapsedNanos;
            if (respondedSince) { // log only once while a member is down
                LOG.info("Closed the Raft connections to {}: {}", member, reason.get());
            }
            disconnect.accept(member);
        }
    }
}
