package io.serviceregistry.node.consistency;

import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.PeerFeatureLevels;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/**
 * Raises the feature level at an operator's request, regardless of any hold, and after a backup. Runs on the leader. Thread-safe and non-blocking.
 *
 * @param supported the highest feature level that this node supports
 * @param olderReplica describes a running read replica that lacks the given level
 */
public record UpgradeFinalizer(
        int supported,
        ConsensusView consensus,
        PeerFeatureLevels others,
        IntFunction<Optional<String>> olderReplica,
        UpgradeBackup backup,
        CommandSubmitter writes,
        ViewPublisher views) {
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

    /**
     * Returns a future that completes once the level is applied here. It fails with {@link MembershipRejectedException} unless all
     * voters respond and support the same level, and all running replicas support it too, or if the backup fails.
     */
    public CompletableFuture<Void> finalizeUpgrade() {
        long term = consensus.term();
        if (!consensus.isLeaderReady()) {
            return CompletableFuture.failedFuture(notLeader());
        }
        // The members are checked again, because one may have been rolled back during a long backup.
        return checkMembers()
                .thenCompose(checked -> backUp())
                .thenCompose(saved -> checkMembers())
                .thenCompose(checked -> raise(term));
    }

    private CompletableFuture<Void> backUp() {
        return backup.takeBefore(supported).exceptionally(failure -> {
            throw rejected(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage() + " (repair backup.dir on "
                            + consensus.nodeId() + ", or transfer the leadership)");
        });
    }

    private CompletableFuture<Void> checkMembers() {
        Optional<SortedSet<String>> voters = consensus.committedVoters();
        CompletableFuture<?>[] checks = voters.stream()
                .flatMap(SortedSet::stream)
                .filter(voter -> !voter.equals(consensus.nodeId()))
                .map(this::requireSameLevel)
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(checks).thenRun(() -> {
            if (voters.isEmpty() || !voters.equals(consensus.committedVoters())) {
                throw rejected("a membership change is in progress");
            }
            olderReplica.apply(supported).ifPresent(reason -> {
                throw rejected(reason);
            });
        });
    }

    private CompletableFuture<Void> requireSameLevel(String voter) {
        return others.levelSupport(voter, FeatureLevelRaiser.REQUEST_TIMEOUT)
                .exceptionally(failure -> {
                    throw rejected(voter + " does not respond (start it, or remove it from the cluster)");
                })
                .thenAccept(other -> {
                    if (other.highest() != supported) {
                        String older = other.highest() < supported ? voter : consensus.nodeId();
                        throw rejected(older + " supports only feature level " + Math.min(other.highest(), supported)
                                + " (upgrade it first)");
                    }
                });
    }

    private CompletableFuture<Void> raise(long term) {
        LoggedCommand command = LoggedCommand.internal(new RaiseFeatureLevel(term, supported));
        return writes.submit(WritePriority.LEAVE, command, WRITE_TIMEOUT)
                .thenCompose(result -> views.awaitIndex(result.position().logIndex()))
                .thenAccept(view -> {
                    if (view.featureLevel() < supported) {
                        throw notLeader(); // the command was logged in a later term, and ignored
                    }
                });
    }

    private static NotProposedException notLeader() {
        return new NotProposedException(NotProposedException.Reason.NOT_LEADER);
    }

    private static MembershipRejectedException rejected(String reason) {
        return new MembershipRejectedException("the upgrade cannot be finalized: " + reason);
    }
}
