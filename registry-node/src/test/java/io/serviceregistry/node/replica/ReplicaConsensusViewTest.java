package io.serviceregistry.node.replica;

import static io.serviceregistry.node.replica.ScriptedVoters.ready;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.membership.address.AddressBookEntry;
import io.serviceregistry.node.peer.AddressEntryMapper;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.v1.NodeRole;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaConsensusViewTest {
    private final FollowedCluster cluster = ScriptedVoters.newCluster(ScriptedVoters.IDS);
    private final VoterTracker voters = new VoterTracker(cluster, new RecordingFaultHandler(), new ManualClock());
    private final ReplicaStateFixture replica = new ReplicaStateFixture(cluster, voters);
    private final ReplicaConsensusView view = replica.consensus;

    @BeforeEach
    void allRespond() {
        ScriptedVoters.IDS.forEach(id -> voters.onResponse(id, ready(id).build(), 0));
    }

    @Test
    void learnsOfALeaderOnlyFromAFeedAndAnnouncesItOnce() {
        view.checkLeader();
        assertThat(view.leaderId()).isEmpty();

        announce("n1", 1, 5);
        announce("n1", 1, 6);

        assertThat(view.leaderId()).contains("n1");
        assertThat(replica.leaders).containsExactly("n1");
    }

    @Test
    void aFeedThatLagsOrHasNoLeaderTakesNothingBack() {
        announce("n2", 2, 9);
        announce("n1", 1, 5);
        announce("", 3, 5);

        assertThat(view.leaderId()).contains("n2");
        assertThat(view.term()).isEqualTo(2);
        assertThat(view.commitIndex()).isEqualTo(9);
    }

    @Test
    void anUnreachableLeaderIsForgottenUntilAFeedNamesItAgain() {
        announce("n1", 1, 5);
        voters.onFailure("n1", Status.DEADLINE_EXCEEDED.asException());
        view.checkLeader();
        allRespond();
        view.checkLeader();
        assertThat(view.leaderId()).isEmpty();

        announce("n1", 1, 6);

        assertThat(replica.leaders).containsExactly("n1", "", "n1");
    }

    @ParameterizedTest
    @CsvSource({"1, NODE_ROLE_FOLLOWER", "2, NODE_ROLE_LEADER"})
    void aLeaderIsForgottenIfItHasSteppedDownOrLeftItsTerm(long term, NodeRole role) {
        announce("n1", 1, 5);

        voters.onResponse("n1", ready("n1").setTerm(term).setRole(role).build(), 0);
        view.checkLeader();

        assertThat(view.leaderId()).isEmpty();
    }

    @Test
    void adoptsTheVotersOfAFeedAndStillContactsTheConfiguredOnes() {
        var added = new AddressBookEntry("n4", 1, NodeAddresses.parse(port -> "added:1"));
        view.onMessage(FollowResponse.newBuilder()
                .addAllVoters(AddressEntryMapper.toSchema(List.of(added)))
                .build());
        announce("n1", 1, 5);

        assertThat(view.committedVoters().orElseThrow()).containsExactly("n4");
        assertThat(cluster.contactIds()).containsExactly("n4", "n1", "n2", "n3");
        assertThat(cluster.advertisesMembers())
                .as("clients must stay on the replicas")
                .isFalse();
    }

    @Test
    void aReplicaNeverLeadsAndLetsTheVotersWriteFirst() {
        announce("n1", 1, 5);

        assertThat(view.nodeId()).isEqualTo(ScriptedVoters.REPLICA);
        assertThat(view.role()).isEqualTo(ConsensusView.Role.FOLLOWER);
        assertThat(view.isLeaderReady()).isFalse();
        assertThat(view.standbyNanos()).isPositive();
        assertThatThrownBy(new AbsentLog().propose(new LogEntry(1, 0, List.of()))::join)
                .hasCauseInstanceOf(NotProposedException.class);
    }

    @Test
    void aDivergedReplicaIsNotTrusted() {
        assertThat(view.isTrusted()).isTrue();
        replica.verifier.setTrusted(false);
        assertThat(view.isTrusted()).isFalse();
    }

    private void announce(String leader, long term, long index) {
        view.onMessage(FollowResponse.newBuilder()
                .setLeaderId(leader)
                .setTerm(term)
                .setLogIndex(index)
                .build());
    }
}
