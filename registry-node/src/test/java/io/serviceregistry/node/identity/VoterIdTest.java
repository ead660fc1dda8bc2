package io.serviceregistry.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the ids that the Raft configuration stores. */
class VoterIdTest {
    @Test
    void anInvitedMemberIsNamedByItsDirectory() {
        VoterId voter = new VoterId("node-2", 40, "ab-cd");

        assertThat(voter).hasToString("node-2@40-ab-cd");
        assertThat(VoterId.parse("node-2@40-ab-cd")).isEqualTo(voter);
        assertThat(VoterId.nodeIdOf("node-2@40-ab-cd")).isEqualTo("node-2");
    }

    @Test
    void aBootstrapMemberKeepsItsNodeId() {
        assertThat(new VoterId("node-2", 0, "ab-cd")).hasToString("node-2");
        assertThat(VoterId.parse("node-2")).isEqualTo(new VoterId("node-2", 0, ""));
        assertThat(VoterId.nodeIdOf("node-2")).isEqualTo("node-2");
    }
}
