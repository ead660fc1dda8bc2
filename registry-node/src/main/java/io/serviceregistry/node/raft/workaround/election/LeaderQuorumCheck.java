package io.serviceregistry.node.raft.workaround.election;

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down if no majority responds to it. Must run once a second, on one thread. Does not block.
 *
 * <p>Ratis 3.3.0 checks this only after an election timeout without any event ({@code LeaderStateImpl.EventProcessor}), and each entry
 * that the leader appends is an event.
 */
public final class LeaderQuorumCheck implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderQuorumCheck.class);

    /** Consecutive checks without a quorum, so that a leader that was paused or starved first processes the pending responses. */
    private static final int CHECKS = 3;

    private final RaftServer.Division division;
    private final Supplier<CompletableFuture<Void>> stepDown;
    private int failedChecks;

    public LeaderQuorumCheck(RaftServer.Division division, Supplier<CompletableFuture<Void>> stepDown) {
        this.division = division;
        this.stepDown = stepDown;
    }

    @Override
    public void run() {
        failedChecks = division.getInfo().isLeader() && !hasQuorum() ? failedChecks + 1 : 0;
        if (failedChecks == CHECKS) {
            failedChecks = 0;
            LOG.warn("Stepping down: no majority responds to this leader");
            var unused = stepDown.get(); // later checks repeat it if it fails
        }
    }

    private boolean hasQuorum() {
        long timeoutMillis = 2L * division.properties().maxRpcTimeoutMs();
        Set<RaftPeerId> silent = division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                .filter(follower -> follower.getLastRpcElapsedTimeMs() > timeoutMillis)
                .map(follower -> RaftPeerId.valueOf(follower.getId().getId()))
                .collect(Collectors.toSet());
        RaftConfiguration configuration = division.getRaftConf();
        return hasMajority(configuration.getCurrentPeers(), silent)
                && hasMajority(configuration.getPreviousPeers(), silent);
    }

    private static boolean hasMajority(Collection<RaftPeer> voters, Set<RaftPeerId> silent) {
        long missing =
                voters.stream().map(RaftPeer::getId).filter(silent::contains).count();
        return voters.isEmpty() || 2 * missing < voters.size();
    }
}
