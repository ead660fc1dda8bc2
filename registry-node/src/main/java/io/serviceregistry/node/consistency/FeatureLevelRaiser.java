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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leader task that raises the cluster's feature level to the highest that every voter supports. All voters must respond in the same round,
 * because an unresponsive voter may run any version. The read replicas limit the level too.
 *
 * <p>Except in a new cluster, each voter holds the level for its rollback period, and the leader takes a backup before it raises the
 * level. The hold is not in the replicated state, because the release to roll back to could not read it.
 *
 * <p>Nothing is served below {@link FeatureLevel#OLDEST_SERVED}, so leaving such a level needs only a quorum. Older data rises to that
 * level at once, whatever the voters and replicas report. A new cluster waits briefly for all voters, and then rises to the highest level
 * of those that respond.
 */
public final class FeatureLevelRaiser implements LeaderTask {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureLevelRaiser.class);

    /** Delay between rounds of feature level queries. The level rises once per upgrade, so this is not urgent. */
    static final long POLL_NANOS = Duration.ofSeconds(2).toNanos();

    /** Delay after a failed backup, each of which is logged. */
    static final long BACKUP_RETRY_NANOS = Duration.ofMinutes(1).toNanos();

    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /**
     * Maximum time that a new cluster waits for a voter. The bootstrap nodes usually respond within milliseconds, but one that has crashed
     * must not block the cluster.
     */
    static final long MAX_BOOTSTRAP_WAIT_NANOS = Duration.ofSeconds(3).toNanos();

    private record Round(SortedSet<String> voters, CompletableFuture<Integer> lowest) {}

    private final Supplier<FeatureLevelSupport> own;
    private final ConsensusView consensus;
    private final PeerFeatureLevels others;
    private final IntUnaryOperator replicaLimit;
    private final UpgradeBackup backup;
    private final Clock clock;
    private volatile boolean backupFailed;
    private long term;
    private long termStartNanos;
    private long endedAtNanos;
    private @Nullable Round round;

    /**
     * @param own the feature levels that this node accepts
     * @param replicaLimit returns the level to which the read replicas allow the given one to rise
     */
    public FeatureLevelRaiser(
            Supplier<FeatureLevelSupport> own,
            ConsensusView consensus,
            PeerFeatureLevels others,
            IntUnaryOperator replicaLimit,
            UpgradeBackup backup,
            Clock clock) {
        this.own = own;
        this.consensus = consensus;
        this.others = others;
        this.replicaLimit = replicaLimit;
        this.backup = backup;
        this.clock = clock;
    }

    @Override
    public void beginTerm(long newTerm, Supplier<CatalogView> current) {
        term = newTerm;
        round = null;
        backupFailed = false;
        termStartNanos = clock.monotonicNanos();
        endedAtNanos = termStartNanos - POLL_NANOS;
        int level = current.get().featureLevel();
        if (isOlderData(level)) {
            LOG.warn(
                    "Raising the feature level from {} to {}, after which no release before 1.3.0 can open the data",
                    level,
                    FeatureLevel.OLDEST_SERVED);
        }
    }

    @Override
    public boolean runsAlone(CatalogView view) {
        return view.featureLevel() < FeatureLevel.OLDEST_SERVED;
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
        if (isOlderData(currentLevel)) {
            return List.of(new RaiseFeatureLevel(term, FeatureLevel.OLDEST_SERVED));
        }
        if (currentLevel >= own.get().automaticLimit(currentLevel)) {
            return List.of();
        }
        // Null during a membership change, when the set of voters to query is undefined.
        SortedSet<String> voters = consensus.committedVoters().orElse(null);
        Round pending = round;
        if (pending == null) {
            boolean pollDue = currentLevel == FeatureLevel.FIRST
                    || clock.monotonicNanos() - endedAtNanos >= (backupFailed ? BACKUP_RETRY_NANOS : POLL_NANOS);
            round = voters != null && pollDue ? startRound(voters, currentLevel) : null;
            return List.of();
        }
        if (!pending.lowest().isDone()) {
            return List.of();
        }
        round = null;
        endedAtNanos = clock.monotonicNanos();
        boolean allResponded =
                !pending.lowest().isCompletedExceptionally() && pending.voters().equals(voters);
        int level = allResponded
                ? Math.max(FeatureLevel.OLDEST_SERVED, pending.lowest().join())
                : currentLevel;
        return level > currentLevel ? List.of(new RaiseFeatureLevel(term, level)) : List.of();
    }

    private static boolean isOlderData(int level) {
        return level > FeatureLevel.FIRST && level < FeatureLevel.OLDEST_SERVED;
    }

    /** Queries the voters, and again after the backup, because one of them may have been rolled back meanwhile. */
    private Round startRound(SortedSet<String> voters, int currentLevel) {
        backupFailed = false;
        return new Round(voters, queryVoters(voters, currentLevel).thenCompose(level -> {
            if (level <= currentLevel || currentLevel == FeatureLevel.FIRST) {
                return CompletableFuture.completedFuture(level);
            }
            return backup.takeBefore(level)
                    .whenComplete((saved, failure) -> backupFailed = failure != null)
                    .thenCompose(saved -> queryVoters(voters, currentLevel));
        }));
    }

    private CompletableFuture<Integer> queryVoters(SortedSet<String> voters, int currentLevel) {
        CompletableFuture<Integer> lowest =
                CompletableFuture.completedFuture(own.get().highest());
        for (String voter : voters) {
            if (!voter.equals(consensus.nodeId())) {
                lowest = lowest.thenCombine(
                        query(voter, currentLevel),
                        (level, other) -> Math.min(level, other.automaticLimit(currentLevel)));
            }
        }
        return lowest.thenApply(level -> Math.min(level, replicaLimit.applyAsInt(currentLevel)));
    }

    /** In a new cluster, a voter that stays silent for too long is assumed to run the same version as this node. */
    private CompletableFuture<FeatureLevelSupport> query(String voter, int currentLevel) {
        long sinceNanos = termStartNanos;
        return others.levelSupport(voter, REQUEST_TIMEOUT)
                .exceptionallyCompose(failure -> currentLevel == FeatureLevel.FIRST
                                && clock.monotonicNanos() - sinceNanos >= MAX_BOOTSTRAP_WAIT_NANOS
                        ? CompletableFuture.completedFuture(own.get())
                        : CompletableFuture.failedFuture(failure));
    }
}
