package io.serviceregistry.node.replica;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.peer.AddressEntryMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Presents a replica as a follower. It learns of a leader only from a feed, whose voter has verified that the replica is on its log. It has
 * that leader while the leader responds to its reports, so a change of the feed interrupts no write.
 */
public final class ReplicaConsensusView implements ConsensusView {
    /** Otherwise every replica would repeat a write that the voters are about to make. */
    private static final Duration STANDBY = Duration.ofSeconds(10);

    private final String nodeId;
    private final FollowedCluster cluster;
    private final VoterTracker voters;
    private final ViewPublisher views;
    private final LogApplier applier;
    private String announcedLeader = ""; // guarded by this
    private volatile Optional<String> leader = Optional.empty();
    private volatile long term;
    private volatile long commitIndex;

    public ReplicaConsensusView(
            String nodeId, FollowedCluster cluster, VoterTracker voters, ViewPublisher views, LogApplier applier) {
        this.nodeId = nodeId;
        this.cluster = cluster;
        this.voters = voters;
        this.views = views;
        this.applier = applier;
    }

    synchronized void onMessage(FollowResponse message) {
        if (message.getVotersCount() > 0) {
            cluster.setVoters(AddressEntryMapper.fromSchema(message.getVotersList()).stream()
                    .map(voter -> new ClusterMember(voter.nodeId(), voter.addresses()))
                    .toList());
        }
        commitIndex = Math.max(commitIndex, message.getLogIndex());
        if (message.getTerm() >= term && !message.getLeaderId().isEmpty()) {
            term = message.getTerm();
            announcedLeader = message.getLeaderId();
            checkLeader();
        }
    }

    /** Forgets a leader that is unreachable or deposed. */
    public synchronized void checkLeader() {
        if (!announcedLeader.isEmpty() && !voters.mayLead(announcedLeader, term)) {
            announcedLeader = "";
        }
        if (!announcedLeader.equals(leader.orElse(""))) {
            leader = Optional.of(announcedLeader).filter(id -> !id.isEmpty());
            applier.listener().onLeaderChange(announcedLeader);
        }
    }

    @Override
    public String nodeId() {
        return nodeId;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public long standbyNanos() {
        return STANDBY.toNanos();
    }

    @Override
    public ConsensusView.Role role() {
        return ConsensusView.Role.FOLLOWER;
    }

    @Override
    public Optional<String> leaderId() {
        return leader;
    }

    @Override
    public boolean isLeaderReady() {
        return false;
    }

    @Override
    public long readyTerm() {
        return 0;
    }

    @Override
    public boolean isTrusted() {
        return applier.verifier().isTrusted();
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public long appliedIndex() {
        return views.current().image().logIndex();
    }

    @Override
    public Optional<SortedSet<String>> committedVoters() {
        return Optional.of(
                new TreeSet<>(cluster.members().stream().map(ClusterMember::id).toList()));
    }
}
