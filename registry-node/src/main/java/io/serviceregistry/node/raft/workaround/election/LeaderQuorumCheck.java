package io.serviceregistry.node.raft.workaround.election;

import io.serviceregistry.node.raft.transport.StalledFollowerMonitor;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down if no majority responds to it and acknowledges its entries. Must run once a second, on one thread. Does not block.
 *
 * <p>Ratis 3.3.1 checks this only after an election timeout without any event ({@code LeaderStateImpl.EventProcessor}), and each entry
 * that the leader appends is an event. It also counts a follower that replies only to heartbeats. Here such a follower stops counting once
 * new streams have not helped ({@link StalledFollowerMonitor#isLost}), because an election would only add to the delay of slow disks.
 */
public final class LeaderQuorumCheck implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderQuorumCheck.class);

    /** Consecutive checks without a quorum, so that a leader that was paused or starved first processes the pending responses. */
    private static final int CHECKS = 3;

    private final Supplier<Optional<Leadership>> leadership;
    private final Runnable stepDown;
    private int failedChecks;

    /**
     * What a leader knows about its followers.
     *
     * @param formerVoters the voters before a membership change that is in progress; otherwise empty
     * @param silence the time since the last response of each follower
     * @param lost the followers that acknowledge no entries, even on new streams
     * @param electionTimeout the current maximum election timeout
     */
    record Leadership(
            Set<String> voters,
            Set<String> formerVoters,
            Map<String, Duration> silence,
            Set<String> lost,
            Duration electionTimeout) {

        static Leadership of(RaftServer.Division division, StalledFollowerMonitor stalls) {
            RaftConfiguration configuration = division.getRaftConf();
            return new Leadership(
                    ids(configuration.getCurrentPeers()),
                    ids(configuration.getPreviousPeers()),
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                            .collect(Collectors.toMap(
                                    follower -> follower.getId().getId().toStringUtf8(),
                                    follower -> Duration.ofMillis(follower.getLastRpcElapsedTimeMs()),
                                    (first, second) -> second)),
                    ids(configuration.getAllPeers().stream()
                            .filter(peer -> stalls.isLost(peer.getId()))
                            .toList()),
                    Duration.ofMillis(division.properties().maxRpcTimeoutMs()));
        }

        private static Set<String> ids(Collection<RaftPeer> peers) {
            return peers.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet());
        }

        boolean hasQuorum() {
            return hasMajority(voters) && (formerVoters.isEmpty() || hasMajority(formerVoters));
        }

        private boolean hasMajority(Set<String> members) {
            long silent = members.stream()
                    .filter(id -> lost.contains(id)
                            || silence.getOrDefault(id, Duration.ZERO).compareTo(electionTimeout.multipliedBy(2)) > 0)
                    .count();
            return 2 * silent < members.size();
        }
    }

    /** @param stepDown must not block; later checks repeat it if it fails */
    public LeaderQuorumCheck(RaftServer.Division division, StalledFollowerMonitor stalls, Runnable stepDown) {
        this(
                () -> division.getInfo().isLeader() ? Optional.of(Leadership.of(division, stalls)) : Optional.empty(),
                stepDown);
    }

    /** @param leadership returns empty if this node is not the leader */
    LeaderQuorumCheck(Supplier<Optional<Leadership>> leadership, Runnable stepDown) {
        this.leadership = leadership;
        this.stepDown = stepDown;
    }

    @Override
    public void run() {
        failedChecks = leadership.get().map(Leadership::hasQuorum).orElse(true) ? 0 : failedChecks + 1;
        if (failedChecks == CHECKS) {
            failedChecks = 0;
            LOG.warn("Stepping down: no majority responds to this leader and acknowledges its entries");
            stepDown.run();
        }
    }
}
