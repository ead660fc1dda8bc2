package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.FeatureLevelSupport;
import io.serviceregistry.node.replication.PeerFeatureLevels;
import io.serviceregistry.node.replication.write.LeaderTask;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Leader task that raises the cluster's feature level to the highest that every voter supports. All voters must respond in the same round,
 * because an unresponsive voter may run any version. The read replicas limit the level too.
 *
 * <p>Any voter can hold the level. The hold is not in the replicated state, because the release to roll back to could not read it.
 *
 * <p>A cluster that has never granted a lease delays writes until the voters have responded, so that even its first lease ids are unique
 * across clusters (see {@link BootstrapIdProposer}).
 */
public final class FeatureLevelRaiser implements LeaderTask {
    /** Delay between rounds of feature level queries. The level rises once per upgrade, so this is not urgent. */
    static final long POLL_NANOS = Duration.ofSeconds(2).toNanos();

    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Maximum time that a new cluster delays writes. The bootstrap nodes usually respond within milliseconds, but one that has crashed must
     * not block writes.
     */
    static final long MAX_WRITE_DELAY_NANOS = Duration.ofSeconds(3).toNanos();

    private record Round(SortedSet<String> voters, CompletableFuture<Integer> lowest) {}

    private final FeatureLevelSupport own;
    private final ConsensusView consensus;
    private final PeerFeatureLevels others;
    private final IntUnaryOperator replicaLimit;
    private final Clock clock;
    private long term;
    private long termStartNanos;
    private long endedAtNanos;
    private boolean hasOlderVoter;
    private @Nullable Round round;

    /**
     * @param own the feature levels that this node accepts
     * @param replicaLimit returns the level to which the read replicas allow the given one to rise
     */
    public FeatureLevelRaiser(
            FeatureLevelSupport own,
            ConsensusView consensus,
            PeerFeatureLevels others,
            IntUnaryOperator replicaLimit,
            Clock clock) {
        this.own = own;
        this.consensus = consensus;
        this.others = others;
        this.replicaLimit = replicaLimit;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        round = null;
        hasOlderVoter = own.highest() < FeatureLevel.BOOTSTRAP_ID;
        termStartNanos = clock.monotonicNanos();
        endedAtNanos = termStartNanos - POLL_NANOS;
    }

    @Override
    public boolean delaysWrites(CatalogView view) {
        return view.image().scalars().nextLeaseId() == 1
                && view.image().featureLevel() < FeatureLevel.BOOTSTRAP_ID
                && !hasOlderVoter
                && clock.monotonicNanos() - termStartNanos < MAX_WRITE_DELAY_NANOS;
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
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        int currentLevel = view.image().featureLevel();
        if (currentLevel >= own.automaticLimit(currentLevel)) {
            return List.of();
        }
        // Null during a membership change, when the set of voters to query is undefined.
        SortedSet<String> voters = consensus.committedVoters().orElse(null);
        Round pending = round;
        if (pending == null) {
            boolean pollDue = delaysWrites(view) || clock.monotonicNanos() - endedAtNanos >= POLL_NANOS;
            round = voters != null && pollDue ? queryVoters(voters, currentLevel) : null;
            return List.of();
        }
        if (!pending.lowest().isDone()) {
            return List.of();
        }
        round = null;
        endedAtNanos = clock.monotonicNanos();
        boolean allResponded =
                !pending.lowest().isCompletedExceptionally() && pending.voters().equals(voters);
        int level = allResponded ? pending.lowest().join() : currentLevel;
        hasOlderVoter |= allResponded && level < FeatureLevel.BOOTSTRAP_ID;
        int allowed = Math.min(level, replicaLimit.applyAsInt(currentLevel));
        return allowed > currentLevel ? List.of(new RaiseFeatureLevel(term, allowed)) : List.of();
    }

    private Round queryVoters(SortedSet<String> voters, int currentLevel) {
        CompletableFuture<Integer> lowest = CompletableFuture.completedFuture(own.highest());
        for (String voter : voters) {
            if (!voter.equals(consensus.nodeId())) {
                lowest = lowest.thenCombine(
                        others.levelSupport(voter, REQUEST_TIMEOUT),
                        (level, other) -> Math.min(level, other.automaticLimit(currentLevel)));
            }
        }
        return new Round(voters, lowest);
    }
}
