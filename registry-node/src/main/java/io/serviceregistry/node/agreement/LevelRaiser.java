package io.serviceregistry.node.agreement;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LeaderDuty;
import io.serviceregistry.node.replication.SupportedLevels;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leader task that raises the cluster's feature level to the highest that every voter supports. All voters must respond in the same round,
 * because an unresponsive voter may run any version.
 *
 * <p>A cluster that has never granted a lease delays writes until the voters have responded, so that even its first lease ids are unique
 * across clusters (see {@link Founder}).
 */
public final class LevelRaiser implements LeaderDuty {
    /** Delay between rounds of feature level queries. The level rises once per upgrade, so this is not urgent. */
    static final long PAUSE_NANOS = Duration.ofSeconds(2).toNanos();

    static final Duration ASK_FOR = Duration.ofSeconds(1);

    /**
     * Maximum time that a new cluster delays writes. The bootstrap nodes usually respond within milliseconds, but one that has crashed must
     * not block writes.
     */
    static final long MAX_WRITE_DELAY_NANOS = Duration.ofSeconds(3).toNanos();

    private record Round(SortedSet<String> voters, CompletableFuture<Integer> lowest) {}

    private final int supported;
    private final ConsensusView consensus;
    private final SupportedLevels others;
    private final Clock clock;
    private long term;
    private long termBeganAtNanos;
    private long endedAtNanos;
    private boolean hasOlderVoter;
    private @Nullable Round round;

    /**
     * @param supported the highest feature level that this node supports
     */
    public LevelRaiser(int supported, ConsensusView consensus, SupportedLevels others, Clock clock) {
        this.supported = supported;
        this.consensus = consensus;
        this.others = others;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        round = null;
        hasOlderVoter = supported < FeatureLevel.FOUNDING_ID;
        termBeganAtNanos = clock.monotonicNanos();
        endedAtNanos = termBeganAtNanos - PAUSE_NANOS;
    }

    @Override
    public boolean delaysWrites(CatalogView view) {
        return view.image().scalars().nextLeaseId() == 1
                && view.image().featureLevel() < FeatureLevel.FOUNDING_ID
                && !hasOlderVoter
                && clock.monotonicNanos() - termBeganAtNanos < MAX_WRITE_DELAY_NANOS;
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
    public List<Command> due(CatalogView view, long timeMillis) {
        int present = view.image().featureLevel();
        if (present >= supported) {
            return List.of();
        }
        // Null during a membership change, when the set of voters to query is undefined.
        SortedSet<String> voters = consensus.committedVoters().orElse(null);
        Round asked = round;
        if (asked == null) {
            boolean rested = delaysWrites(view) || clock.monotonicNanos() - endedAtNanos >= PAUSE_NANOS;
            round = voters != null && rested ? ask(voters) : null;
            return List.of();
        }
        if (!asked.lowest().isDone()) {
            return List.of();
        }
        round = null;
        endedAtNanos = clock.monotonicNanos();
        boolean allSaid =
                !asked.lowest().isCompletedExceptionally() && asked.voters().equals(voters);
        int level = allSaid ? asked.lowest().join() : present;
        hasOlderVoter |= allSaid && level < FeatureLevel.FOUNDING_ID;
        return level > present ? List.of(new RaiseFeatureLevel(term, level)) : List.of();
    }

    private Round ask(SortedSet<String> voters) {
        CompletableFuture<Integer> lowest = CompletableFuture.completedFuture(supported);
        for (String voter : voters) {
            if (!voter.equals(consensus.nodeId())) {
                lowest = lowest.thenCombine(others.supportedLevel(voter, ASK_FOR), Math::min);
            }
        }
        return new Round(voters, lowest);
    }
}
