package io.serviceregistry.node.membership;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.node.api.cluster.ClusterMembershipControl;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.identity.VoterId;
import io.serviceregistry.node.membership.address.AddressBook;
import io.serviceregistry.node.replication.ConsensusControl;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.ViewPublisher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Transfers leadership, and adds, removes and replaces voting members. Runs on the leader.
 *
 * <p>A change is rejected unless a majority of the new voters responds, because the cluster would otherwise stall in the middle of it. A
 * leader never removes itself: it transfers leadership first.
 *
 * @param joinIndex returns the join index of a member that is invited now; see {@link VoterId}
 */
public record MembershipChanger(
        ClusterTopology cluster,
        ConsensusView consensus,
        ConsensusControl electorate,
        PeerTransport peers,
        LocalMembership membership,
        MembershipClient.Factory clients,
        AddressBook book,
        ViewPublisher views,
        LongSupplier joinIndex)
        implements ClusterMembershipControl {
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);

    /** The invited node has just responded, and now writes to its disk. By default, only a failed disk takes this long. */
    private static final Duration INVITE_TIMEOUT = Duration.ofSeconds(90);

    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> nodeId) {
        return consensus.isLeaderReady() ? electorate.transferLeadership(nodeId, TRANSFER_TIMEOUT) : notLeader();
    }

    @Override
    public CompletableFuture<Void> add(ClusterMember member) {
        if (!consensus.isLeaderReady()) {
            return notLeader();
        }
        Optional<ClusterMember> known = cluster.find(member.id());
        if (known.isPresent()) {
            return known.get().equals(member)
                    ? CompletableFuture.completedFuture(null)
                    : rejected(member.id() + " is already a member, with different addresses: " + known.get());
        }
        return join(member, false);
    }

    /** Invites a node that is not a member, and makes it a voter. */
    CompletableFuture<Void> join(ClusterMember member, boolean replacement) {
        List<ClusterMember> present = electorate.members();
        if (present.stream().anyMatch(each -> each.id().equals(member.id()))) {
            return CompletableFuture.failedFuture(
                    new IndeterminateOutcomeException("another request is adding " + member.id()));
        }
        if (present.size() >= ClusterConfig.MAX_MEMBERS) {
            return rejected("the cluster has " + present.size() + " members, and may not have more");
        }
        // Read after the members: the invitation supersedes the node's former directory, whose removal must be
        // committed.
        if (consensus.committedVoters().isEmpty()) {
            return rejected("another membership change is in progress");
        }
        return fetchCandidate(member, "")
                .thenCompose(candidate -> {
                    requireAddable(candidate);
                    // Check the quorum before inviting: a deposed leader may be unaware that this id is a voter again.
                    return requireQuorum(present, with(present, member), 1)
                            .thenCompose(able -> invite(member, candidate, replacement));
                })
                .thenCompose(voter -> {
                    List<ClusterMember> voters = with(present, new ClusterMember(voter.toString(), member.addresses()));
                    book.announce(member.id(), member.addresses());
                    electorate.onAddressChange();
                    return electorate.changeVoters(present, voters).exceptionallyCompose(failure -> {
                        // An earlier attempt may still be transferring the state to the node.
                        boolean busy = replacement && cause(failure) instanceof MembershipRejectedException;
                        return CompletableFuture.failedFuture(
                                busy ? unfinished(member.id(), reasonOf(failure)) : failure);
                    });
                });
    }

    private static List<ClusterMember> with(List<ClusterMember> members, ClusterMember added) {
        return Stream.concat(members.stream(), Stream.of(added)).toList();
    }

    @Override
    public CompletableFuture<Void> replace(String nodeId) {
        MemberReplacement replacement = new MemberReplacement(this, nodeId);
        return replacement.inspect().thenCompose(replacement::resume);
    }

    @Override
    public CompletableFuture<Void> remove(String nodeId) {
        if (!consensus.isLeaderReady()) {
            return notLeader();
        }
        List<ClusterMember> present = electorate.members();
        List<ClusterMember> voters =
                present.stream().filter(each -> !each.id().equals(nodeId)).toList();
        if (voters.size() == present.size()) {
            return CompletableFuture.failedFuture(
                    new ApiException(ErrorCode.MEMBER_NOT_FOUND, "node_id " + nodeId + ": no such member"));
        }
        if (voters.isEmpty()) {
            return rejected(nodeId + " is the only member");
        }
        if (nodeId.equals(consensus.nodeId())) {
            return electorate
                    .transferLeadership(Optional.empty(), TRANSFER_TIMEOUT)
                    .thenCompose(moved -> notLeader());
        }
        return requireQuorum(present, voters, 0).thenCompose(able -> electorate.changeVoters(present, voters));
    }

    /** The membership state and the capabilities of a node that is to be added. */
    record Candidate(MembershipInfo info, MembershipClient.Capabilities supported) {}

    /** Queries the node at a member's peer address. If it does not respond, the error message ends with {@code advice}. */
    CompletableFuture<Candidate> fetchCandidate(ClusterMember member, String advice) {
        MembershipClient node = clients.create(Map.of(member.id(), member.peer()));
        return node.fetchInfo(member.id(), REQUEST_TIMEOUT)
                .thenCombine(node.capabilities(member.id(), REQUEST_TIMEOUT), Candidate::new)
                .whenComplete((candidate, failure) -> node.close())
                .exceptionallyCompose(failure -> rejected(
                        "peer_address " + member.peer() + " of " + member.id() + ": " + reasonOf(failure) + advice));
    }

    /** Throws {@link MembershipRejectedException} if the node's version, heap or data directory rules out adding it. */
    void requireAddable(Candidate candidate) {
        String nodeId = candidate.info().nodeId();
        MembershipRecord record = candidate.info().record();
        int level = views.current().image().featureLevel();
        if (candidate.supported().level() < level) {
            throw new MembershipRejectedException(nodeId + " understands feature levels up to "
                    + candidate.supported().level() + ", and the cluster is at level " + level
                    + ": it needs a newer version");
        }
        if (record.phase() == NodeMembershipPhase.FOUNDER || record.phase() == NodeMembershipPhase.REMOVED) {
            throw new MembershipRejectedException(nodeId + " is not a new node: it needs an empty data directory");
        }
        if (record.isRestored()) {
            throw new MembershipRejectedException(
                    nodeId + " was restored from a backup; to be added to a cluster it needs an empty data directory");
        }
        requireRoom(nodeId, candidate.supported().dataBytes());
    }

    /**
     * Rejects a node that allows less than the existing data, unless a voter does too. A cluster that is above its limit must still be able
     * to replace a member.
     */
    private void requireRoom(String nodeId, long supportedBytes) {
        QuotaImage data = views.current().quotas();
        if (supportedBytes > 0 && supportedBytes < Math.min(data.bytes(), data.maxBytes())) {
            throw new MembershipRejectedException(nodeId + " allows " + SizeSyntax.describe(supportedBytes)
                    + " of data, and the cluster has " + SizeSyntax.describe(data.bytes())
                    + ": raise its heap or its limits.max-data-size");
        }
    }

    private CompletableFuture<VoterId> invite(ClusterMember member, Candidate candidate, boolean replacement) {
        MembershipClient node = clients.create(Map.of(member.id(), member.peer()));
        String incarnation = candidate.info().record().incarnation();
        var bootstrapNodes = membership.info().record().bootstrapNodes();
        return node.invite(member.id(), incarnation, bootstrapNodes, replacement, joinIndex.getAsLong(), INVITE_TIMEOUT)
                .thenApply(accepted -> new VoterId(member.id(), accepted, incarnation))
                .whenComplete((done, failure) -> node.close())
                .exceptionallyCompose(
                        failure -> rejected(member.id() + " did not accept the invitation: " + reasonOf(failure)));
    }

    /**
     * Completes if a majority of the current voters and a majority of the new voters respond, as joint consensus needs both. A node with a
     * higher term does not count, so this also confirms that this node is still the leader.
     *
     * @param joining the number of new voters that are not current voters, and have just responded
     */
    CompletableFuture<Void> requireQuorum(List<ClusterMember> present, List<ClusterMember> next, int joining) {
        long term = consensus.term();
        Set<String> responding = ConcurrentHashMap.newKeySet();
        responding.add(consensus.nodeId());
        CompletableFuture<?>[] calls = present.stream()
                .map(ClusterMember::id)
                .filter(id -> !id.equals(consensus.nodeId()))
                .map(id -> peers.currentTerm(id, REQUEST_TIMEOUT)
                        .handle((theirs, failure) -> failure == null && theirs <= term && responding.add(id)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).thenCompose(all -> {
            if (!consensus.isLeaderReady() || consensus.term() != term) {
                return notLeader();
            }
            long ofNext = joining
                    + next.stream()
                            .filter(each -> responding.contains(each.id()))
                            .count();
            if (2 * ofNext <= next.size()) {
                return rejected(
                        "only " + ofNext + " of the " + next.size() + " members after the change respond: no majority");
            }
            return 2 * responding.size() > present.size()
                    ? CompletableFuture.completedFuture(null)
                    : rejected("only " + responding.size() + " of " + present.size() + " members respond: no majority");
        });
    }

    static IndeterminateOutcomeException unfinished(String nodeId, String reason) {
        return new IndeterminateOutcomeException(
                nodeId + " is not replaced yet (" + reason + "): repeat registryctl members replace " + nodeId);
    }

    static String reasonOf(Throwable failure) {
        return String.valueOf(cause(failure).getMessage());
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static <T> CompletableFuture<T> rejected(String why) {
        return CompletableFuture.failedFuture(new MembershipRejectedException(why));
    }

    static <T> CompletableFuture<T> notLeader() {
        return CompletableFuture.failedFuture(new NotProposedException(Reason.NOT_LEADER));
    }
}
