package io.serviceregistry.node.membership;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.membership.MembershipChanger.Candidate;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the lost disk of one member, on the leader: removes the member, then adds it again with the same addresses.
 *
 * <p>The empty node is invited only after the removal is committed. Until then it runs no Raft, so a majority commits the removal
 * without it, and that majority then has every write that the lost disk acknowledged.
 *
 * <p>The leader stores no progress. Each attempt derives the next step from the voters and from the node's data directory, so any later
 * leader can resume an interrupted replacement. Thread-safe, never blocks.
 */
record MemberReplacement(MembershipChanger changes, String nodeId) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberReplacement.class);

    enum Progress {
        /** The node is a voter, and its data directory is empty. */
        LOST,
        /** The node is not a voter. */
        REMOVED,
        /** The node is a voter, and has its data. */
        INTACT
    }

    /** The state of the member to replace, as determined by {@link #inspect}. */
    record Inspection(ClusterMember member, String incarnation, Progress stage, List<ClusterMember> voters) {}

    /** Determines the progress of the replacement and checks its preconditions, without changing anything. */
    CompletableFuture<Inspection> inspect() {
        if (!changes.consensus().isLeaderReady()) {
            return MembershipChanger.notLeader();
        }
        Optional<ClusterMember> known = changes.cluster()
                .find(nodeId)
                .or(() -> changes.book().find(nodeId).map(addresses -> new ClusterMember(nodeId, addresses)));
        if (known.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.MEMBER_NOT_FOUND, "node_id " + nodeId + ": no such member"));
        }
        // Read the voters before querying the node: the removal is a compare-and-set on this list.
        List<ClusterMember> voters = changes.electorate().members();
        return changes.fetchCandidate(known.get(), "; start " + nodeId + " there with an empty data directory")
                .thenCompose(candidate -> inspect(known.get(), candidate, voters));
    }

    private CompletableFuture<Inspection> inspect(
            ClusterMember member, Candidate candidate, List<ClusterMember> voters) {
        if (changes.consensus().committedVoters().isEmpty()) {
            throw MembershipChanger.unfinished(nodeId, "a membership change is in progress");
        }
        MembershipRecord record = candidate.info().record();
        Function<Progress, CompletableFuture<Inspection>> at =
                stage -> CompletableFuture.completedFuture(new Inspection(member, record.incarnation(), stage, voters));
        boolean isVoter = voters.stream().anyMatch(voter -> voter.id().equals(nodeId));
        if (isVoter
                && (record.phase() == NodeMembershipPhase.FOUNDER
                        || record.phase() == NodeMembershipPhase.JOINED
                        || isBootstrapNode(record))) {
            return at.apply(Progress.INTACT);
        }
        changes.requireAddable(candidate);
        if (!isVoter) {
            return at.apply(Progress.REMOVED);
        }
        return requireNoSecondProcess()
                .thenCompose(none -> changes.requireQuorum(voters, without(voters), 0))
                .thenCompose(confirmed -> at.apply(Progress.LOST));
    }

    /** Returns true for a bootstrap node that has not finished its first start. Its directory is empty too, but it has lost nothing. */
    private boolean isBootstrapNode(MembershipRecord record) {
        MembershipRecord own = changes.membership().info().record();
        return record.phase() == NodeMembershipPhase.NEW
                && record.incarnation().equals(own.bootstrapNodes().get(nodeId));
    }

    /**
     * Fails if the member still runs with its data. Its host name may resolve to an empty node while the established connection still
     * reaches the member at its former address. An empty node has no Raft term, so it never responds to this call.
     */
    private CompletableFuture<Void> requireNoSecondProcess() {
        return changes.peers()
                .currentTerm(nodeId, MembershipChanger.REQUEST_TIMEOUT)
                .handle((term, failure) -> {
                    if (failure == null) {
                        throw new MembershipRejectedException("two processes run as " + nodeId
                                + ", and one of them has its data: stop the empty one");
                    }
                    return null;
                });
    }

    /** Performs the steps of the replacement that remain after an inspection. */
    CompletableFuture<Void> resume(Inspection found) {
        return switch (found.stage()) {
            case INTACT ->
                MembershipChanger.rejected(nodeId + " has not lost its disk: only a member that runs with an empty data"
                        + " directory can be replaced");
            case REMOVED -> add(found.member());
            case LOST ->
                remove(found).thenCompose(removed -> add(found.member()).exceptionally(this::afterRemoval));
        };
    }

    private CompletableFuture<Void> remove(Inspection found) {
        LOG.warn("Replacing member {}, whose data directory is empty", nodeId);
        changes.book().announce(nodeId, found.member().addresses()); // stored for a later attempt
        return changes.electorate().changeVoters(found.voters(), without(found.voters()));
    }

    private CompletableFuture<Void> add(ClusterMember member) {
        return changes.join(member, true).thenRun(() -> LOG.info("Replaced member {}: it votes again", nodeId));
    }

    /** Reports a failure after the member's removal as an indeterminate outcome, since it must not claim that nothing has changed. */
    private Void afterRemoval(Throwable failure) {
        if (failure.getCause() instanceof IndeterminateOutcomeException) {
            throw new CompletionException(failure.getCause());
        }
        throw MembershipChanger.unfinished(
                nodeId, "it was removed, but not added: " + MembershipChanger.reasonOf(failure));
    }

    private List<ClusterMember> without(List<ClusterMember> voters) {
        return voters.stream().filter(voter -> !voter.id().equals(nodeId)).toList();
    }
}
