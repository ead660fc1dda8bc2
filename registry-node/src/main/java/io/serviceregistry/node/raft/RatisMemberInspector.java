package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.identity.VoterId;
import io.serviceregistry.node.raft.transport.FollowerPosition;
import io.serviceregistry.node.raft.transport.StalledFollowerMonitor;
import io.serviceregistry.node.raft.workaround.ReplicationProgress;
import io.serviceregistry.node.replication.ConsensusView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Reads the state of this node's Ratis member: its contacts, its progress and its configuration. Thread-safe, and changes nothing. */
final class RatisMemberInspector {
    private final RaftServer.Division division;
    private final ConsensusView consensus;
    private final long electionTimeoutMillis;
    private volatile KnownMembers members;

    RatisMemberInspector(RaftServer.Division division, ConsensusView consensus, Duration electionTimeout) {
        this.division = division;
        this.consensus = consensus;
        this.electionTimeoutMillis = electionTimeout.toMillis();
        this.members = KnownMembers.of(division.getRaftConf());
    }

    boolean isInContact(String nodeId) {
        if (!division.getInfo().getLifeCycleState().isRunning()) {
            return false;
        }
        RoleInfoProto role = division.getInfo().getRoleInfoProto();
        List<ServerRpcProto> contacts = role.hasFollowerInfo()
                ? List.of(role.getFollowerInfo().getLeaderInfo())
                : role.getLeaderInfo().getFollowerInfoList();
        return contacts.stream()
                .anyMatch(contact -> contact.getLastRpcElapsedTimeMs() < electionTimeoutMillis
                        && VoterId.nodeIdOf(contact.getId().getId().toStringUtf8())
                                .equals(nodeId));
    }

    RaftMemberStatus status(ReplicationProgress progress) {
        var info = division.getInfo();
        RaftMemberStatus.Phase phase = switch (info.getLifeCycleState()) {
            case NEW, STARTING -> RaftMemberStatus.Phase.WAITING;
            case RUNNING, PAUSING, PAUSED -> RaftMemberStatus.Phase.MEMBER;
            case EXCEPTION, CLOSING, CLOSED -> RaftMemberStatus.Phase.CLOSED;
        };
        boolean leads = phase == RaftMemberStatus.Phase.MEMBER && info.isLeader();
        long replicated = progress.measure(leads ? RatisDiskStatus.followerIndexes(division) : Map.of());
        long total = consensus.commitIndex() + consensus.appliedIndex() + replicated;
        boolean hasLeader = consensus.leaderId().isPresent();
        return new RaftMemberStatus(
                phase, leads, leads && info.isLeaderReady(), hasLeader, info.getCurrentTerm(), total);
    }

    List<String> stalledMembers(StalledFollowerMonitor stalls) {
        if (!division.getInfo().isLeader()) {
            return List.of();
        }
        return stalls.stalled(FollowerPosition.listOf(division)).stream()
                .filter(id -> division.getRaftConf().getPeer(id) != null)
                .map(RaftPeerMapper::nodeId)
                .sorted()
                .toList();
    }

    List<ClusterMember> members() {
        RaftConfiguration configuration = division.getRaftConf();
        KnownMembers known = members;
        if (known.configuration() != configuration) {
            known = KnownMembers.of(configuration);
            members = known;
        }
        return known.list();
    }

    List<VoterId> voters() {
        return division.getRaftConf().getAllPeers().stream()
                .map(peer -> VoterId.parse(peer.getId().toString()))
                .toList();
    }

    /** Returns the voter id of a current member, and any other id unchanged. */
    String voterId(String nodeId) {
        return voters().stream()
                .filter(voter -> voter.nodeId().equals(nodeId))
                .findFirst()
                .map(VoterId::toString)
                .orElse(nodeId);
    }

    /** Returns the follower with the highest match index. Any other successor would first have to catch up, while writes are rejected. */
    String bestFollower() {
        return RatisDiskStatus.followerIndexes(division).entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(consensus.nodeId());
    }

    private record KnownMembers(RaftConfiguration configuration, List<ClusterMember> list) {
        static KnownMembers of(RaftConfiguration configuration) {
            Map<String, ClusterMember> all = new TreeMap<>();
            Stream.concat(configuration.getPreviousPeers().stream(), configuration.getCurrentPeers().stream())
                    .map(RaftPeerMapper::member)
                    .forEach(member -> all.put(member.id(), member));
            return new KnownMembers(configuration, List.copyOf(all.values()));
        }
    }
}
