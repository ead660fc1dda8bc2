package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RestartableMembers.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.replication.ConsensusView.Role;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader n1 of two voters restarts, and pauses at the start of its replay. */
class CandidacyDelayClusterTest {
    private RestartableMembers members;
    private TestRaftMember replaying;
    private TestRaftMember survivor;

    @BeforeEach
    void restartTheLeader(@TempDir Path directory) {
        members = new RestartableMembers(directory, 2);
        TestRaftMember leader = members.start("n1");
        survivor = members.start("n2");
        leader.becomeLeader();
        members.write(leader, "payments/p1", CandidacyDelay.MIN_REMAINING_ENTRIES);
        replaying = members.restartPaused(leader);
    }

    @AfterEach
    void stop() {
        members.close();
    }

    @Test
    void theSurvivorWinsAlthoughTheReplayingNodeTimesOutFirst() {
        long term = replaying.consensus().term();
        ManualElections.triggerElection(replaying.node());
        eventually(() -> assertThat(replaying.consensus().role()).isNotEqualTo(Role.CANDIDATE));
        assertThat(replaying.consensus().term()).isEqualTo(term);

        survivor.becomeLeader();
    }

    @Test
    void theReplayingNodeWinsAfterTheDelayIfNoOtherDoes() {
        members.clock.advance(CandidacyDelay.MAX_DELAY);

        electTheReplayingNode();
    }

    @Test
    void theLossOfALaterLeaderCausesNoDelay() {
        survivor.becomeLeader();
        members.restartPaused(survivor);

        electTheReplayingNode();
    }

    private void electTheReplayingNode() {
        eventually(() -> {
            ManualElections.triggerElection(replaying.node());
            assertThat(ManualElections.isLeader(replaying.node())).isTrue();
        });
    }
}
