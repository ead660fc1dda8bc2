package io.serviceregistry.node.agreement;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CompareStates;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LeaderDuty;
import io.serviceregistry.node.replication.Peers;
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
public final class StateComparer implements LeaderDuty {
    /** Minimum time between consistency checks. Under load, digests are recorded more often than checks are needed. */
    static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    private final DigestNotes notes;
    private final ConsensusView consensus;
    private final Peers peers;
    private final Clock clock;
    private long term;
    private long comparedIndex;
    private long endedAtNanos;
    private @Nullable ComparisonRound round;

    public StateComparer(DigestNotes notes, ConsensusView consensus, Peers peers, Clock clock) {
        this.notes = notes;
        this.consensus = consensus;
        this.peers = peers;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        comparedIndex = 0;
        round = null;
        endedAtNanos = clock.monotonicNanos() - PAUSE_NANOS;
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
    public boolean goesOnUntrusted() {
        return true;
    }

    @Override
    public List<Command> due(CatalogView view, long timeMillis) {
        long nowNanos = clock.monotonicNanos();
        if (round == null) {
            round = begin(Math.max(comparedIndex, view.image().agreement().comparedIndex()), nowNanos);
        }
        if (round == null || !round.isOver(nowNanos)) {
            return List.of();
        }
        ComparisonRound over = round;
        round = null;
        endedAtNanos = nowNanos;
        comparedIndex = over.logIndex();
        return List.of(new CompareStates(term, over.logIndex(), over.reports()));
    }

    private @Nullable ComparisonRound begin(long after, long nowNanos) {
        long logIndex = notes.newestIndex();
        if (logIndex <= after || nowNanos - endedAtNanos < PAUSE_NANOS) {
            return null;
        }
        // Null during a membership change, when a majority is undefined.
        SortedSet<String> voters = consensus.committedVoters().orElse(null);
        return voters == null
                ? null
                : new ComparisonRound(logIndex, voters, consensus.nodeId(), notes.at(logIndex), peers, nowNanos);
    }
}
