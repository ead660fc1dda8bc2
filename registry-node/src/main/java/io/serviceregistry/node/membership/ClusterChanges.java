package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.Electorate;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRefusedException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Peers;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.service.ClusterControl;
import io.serviceregistry.node.service.MemberNotFoundException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Transfers leadership, and adds, removes and replaces voting members. Runs on the leader.
 *
 * <p>A change is rejected unless a majority of the new voters responds, because the cluster would otherwise stall in the middle of it. A
 * leader never removes itself: it transfers leadership first.
 */
public record ClusterChanges(
        Cluster cluster,
        ConsensusView consensus,
        Electorate electorate,
        Peers peers,
        Membership membership,
        Introductions.Dialler dialler,
        AddressBook book,
        Views views)
        implements ClusterControl {
    private static final Duration TRANSFER_WITHIN = Duration.ofSeconds(3);
    static final Duration ANSWER_WITHIN = Duration.ofSeconds(2);

    @Override
    public CompletableFuture<Void> transferLeadership(Optional<String> nodeId) {
        return consensus.isLeaderReady() ? electorate.transferLeadership(nodeId, TRANSFER_WITHIN) : notLeader();
    }

    @Override
    public CompletableFuture<Void> add(Member member) {
        if (!consensus.isLeaderReady()) {
            return notLeader();
        }
        Optional<Member> known = cluster.find(member.id());
        if (known.isPresent()) {
            return known.get().equals(member)
                    ? CompletableFuture.completedFuture(null)
                    : refused(member.id() + " is already a member, with different addresses: " + known.get());
        }
        return join(member, false);
    }

    /** Invites a node that is not a member, and makes it a voter. */
    CompletableFuture<Void> join(Member member, boolean replacement) {
        List<Member> present = electorate.members();
        if (present.stream().anyMatch(each -> each.id().equals(member.id()))) {
            return CompletableFuture.failedFuture(
                    new IndeterminateOutcomeException("another request is adding " + member.id()));
        }
        if (present.size() >= ClusterConfig.MAX_MEMBERS) {
            return refused("the cluster has " + present.size() + " members, and may not have more");
        }
        List<Member> voters = new ArrayList<>(present);
        voters.add(member);
        return introduce(member, "")
                .thenCompose(guest -> {
                    requireAddable(guest);
                    // Check the quorum before inviting: a deposed leader may be unaware that this id is a voter again.
                    return requireQuorum(present, voters, 1).thenCompose(able -> invite(member, guest, replacement));
                })
                .thenCompose(invited -> {
                    book.say(member.id(), member.addresses());
                    electorate.membersMoved();
                    return electorate.changeVoters(present, voters).exceptionallyCompose(failure -> {
                        // An earlier attempt may still be transferring the state to the node.
                        boolean busy = replacement && cause(failure) instanceof MembershipRefusedException;
                        return CompletableFuture.failedFuture(
                                busy ? unfinished(member.id(), because(failure)) : failure);
                    });
                });
    }

    @Override
    public CompletableFuture<Void> replace(String nodeId) {
        return new Replacement(this, nodeId).run();
    }

    @Override
    public CompletableFuture<Void> remove(String nodeId) {
        if (!consensus.isLeaderReady()) {
            return notLeader();
        }
        List<Member> present = electorate.members();
        List<Member> voters =
                present.stream().filter(each -> !each.id().equals(nodeId)).toList();
        if (voters.size() == present.size()) {
            return CompletableFuture.failedFuture(
                    new MemberNotFoundException("node_id " + nodeId + ": no such member"));
        }
        if (voters.isEmpty()) {
            return refused(nodeId + " is the only member");
        }
        if (nodeId.equals(consensus.nodeId())) {
            return electorate
                    .transferLeadership(Optional.empty(), TRANSFER_WITHIN)
                    .thenCompose(moved -> notLeader());
        }
        return requireQuorum(present, voters, 0).thenCompose(able -> electorate.changeVoters(present, voters));
    }

    /** The membership state and the highest supported feature level of a node that is to be added. */
    record Guest(Standing standing, int supportedLevel) {}

    /** Queries the node at a member's peer address. If it does not respond, the error message ends with {@code advice}. */
    CompletableFuture<Guest> introduce(Member member, String advice) {
        Introductions node = dialler.to(Map.of(member.id(), member.peer()));
        return node.introduce(member.id(), ANSWER_WITHIN)
                .thenCombine(node.supportedLevel(member.id(), ANSWER_WITHIN), Guest::new)
                .whenComplete((guest, failure) -> node.close())
                .exceptionallyCompose(failure -> refused(
                        "peer_address " + member.peer() + " of " + member.id() + ": " + because(failure) + advice));
    }

    /** Throws {@link MembershipRefusedException} if the node's version or data directory rules out adding it. */
    void requireAddable(Guest guest) {
        String nodeId = guest.standing().nodeId();
        MembershipRecord record = guest.standing().record();
        int level = views.current().image().featureLevel();
        if (guest.supportedLevel() < level) {
            throw new MembershipRefusedException(nodeId + " understands feature levels up to " + guest.supportedLevel()
                    + ", and the cluster is at level " + level + ": it needs a newer version");
        }
        if (record.phase() == Phase.FOUNDER || record.phase() == Phase.REMOVED) {
            throw new MembershipRefusedException(nodeId + " is not a new node: it needs an empty data directory");
        }
        if (record.isRestored()) {
            throw new MembershipRefusedException(
                    nodeId + " was restored from a backup; to be added to a cluster it needs an empty data directory");
        }
    }

    private CompletableFuture<Void> invite(Member member, Guest guest, boolean replacement) {
        Introductions node = dialler.to(Map.of(member.id(), member.peer()));
        return node.invite(
                        member.id(),
                        guest.standing().record().incarnation(),
                        membership.standing().record().founders(),
                        replacement,
                        ANSWER_WITHIN)
                .whenComplete((done, failure) -> node.close())
                .exceptionallyCompose(
                        failure -> refused(member.id() + " did not accept the invitation: " + because(failure)));
    }

    /**
     * Completes if a majority of the current voters and a majority of the new voters respond, as joint consensus needs both. A node with a
     * higher term does not count, so this also confirms that this node is still the leader.
     *
     * @param joining the number of new voters that are not current voters, and have just responded
     */
    CompletableFuture<Void> requireQuorum(List<Member> present, List<Member> next, int joining) {
        long term = consensus.term();
        Set<String> responding = ConcurrentHashMap.newKeySet();
        responding.add(consensus.nodeId());
        CompletableFuture<?>[] calls = present.stream()
                .map(Member::id)
                .filter(id -> !id.equals(consensus.nodeId()))
                .map(id -> peers.currentTerm(id, ANSWER_WITHIN)
                        .handle((theirs, failure) -> failure == null && theirs <= term && responding.add(id)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).thenCompose(all -> {
            if (!consensus.isLeaderReady() || consensus.term() != term) {
                return notLeader();
            }
            long ofNext = joining
                    + next.stream().map(Member::id).filter(responding::contains).count();
            if (2 * ofNext <= next.size()) {
                return refused(
                        "only " + ofNext + " of the " + next.size() + " members after the change respond: no majority");
            }
            return 2 * responding.size() > present.size()
                    ? CompletableFuture.completedFuture(null)
                    : refused("only " + responding.size() + " of " + present.size() + " members respond: no majority");
        });
    }

    static IndeterminateOutcomeException unfinished(String nodeId, String reason) {
        return new IndeterminateOutcomeException(
                nodeId + " is not replaced yet (" + reason + "): repeat registryctl members replace " + nodeId);
    }

    static String because(Throwable failure) {
        return String.valueOf(cause(failure).getMessage());
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
    }

    static <T> CompletableFuture<T> refused(String why) {
        return CompletableFuture.failedFuture(new MembershipRefusedException(why));
    }

    static <T> CompletableFuture<T> notLeader() {
        return CompletableFuture.failedFuture(new NotProposedException(Reason.NOT_LEADER));
    }
}
