package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leader task that runs consistency checks: requests every voter's state digest at the latest recorded index, and writes the responses to
 * the log.
 *
 * <p>The leader does not evaluate the digests: each node does so when it applies the entry. The task therefore also runs on a diverged
 * leader, which proposes the check that exposes its own divergence.
 */
public final class ConsistencyChecker implements LeaderTask {
    /** Minimum time between consistency checks. Under load, digests are recorded more often than checks are needed. */
    static final long MIN_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final DigestHistory digests;
    private final ConsensusView consensus;
    private final PeerTransport peers;
    private final Clock clock;
    private long term;
    private long comparedIndex;
    private long endedAtNanos;
    private @Nullable ConsistencyCheckRound round;

    public ConsistencyChecker(DigestHistory digests, ConsensusView consensus, PeerTransport peers, Clock clock) {
        this.digests = digests;
        this.consensus = consensus;
        this.peers = peers;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        comparedIndex = 0;
        round = null;
        endedAtNanos = clock.monotonicNanos() - MIN_INTERVAL_NANOS;
    }

    @Override
    public boolean awaitsPeers() {
        return round != null;
    }

    @Override
    public void endTerm() {
        round = null;
    }

    @Override
    public boolean runsWhenDiverged() {
        return true;
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        long nowNanos = clock.monotonicNanos();
        if (round == null) {
            round = startRound(Math.max(comparedIndex, view.image().comparison().comparedIndex()), nowNanos);
        }
        if (round == null || !round.poll(nowNanos)) {
            return List.of();
        }
        ConsistencyCheckRound finished = round;
        round = null;
        endedAtNanos = nowNanos;
        comparedIndex = finished.logIndex();
        return List.of(new CompareStates(term, finished.logIndex(), finished.reports()));
    }

    private @Nullable ConsistencyCheckRound startRound(long after, long nowNanos) {
        long logIndex = digests.newestIndex();
        if (logIndex <= after || nowNanos - endedAtNanos < MIN_INTERVAL_NANOS) {
            return null;
        }
        // Null during a membership change, when a majority is undefined.
        SortedSet<String> voters = consensus.committedVoters().orElse(null);
        return voters == null
                ? null
                : new ConsistencyCheckRound(
                        logIndex, voters, consensus.nodeId(), digests.at(logIndex), peers, nowNanos);
    }
}
