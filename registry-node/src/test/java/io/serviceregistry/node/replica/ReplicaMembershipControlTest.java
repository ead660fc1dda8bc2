package io.serviceregistry.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.replication.MembershipRejectedException;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReplicaMembershipControlTest {
    @Test
    void everyChangeIsRejectedWithTheAddressesOfTheCurrentVoters() {
        FollowedCluster cluster = ScriptedVoters.newCluster(ScriptedVoters.IDS);
        var control = new ReplicaMembershipControl(cluster);
        cluster.setVoters(List.of(ScriptedVoters.member("n1", "a:1"), ScriptedVoters.member("n2", "b:2")));

        assertThat(List.of(
                        control.add(ScriptedVoters.member("n3", "c:3")),
                        control.remove("n1"),
                        control.replace("n1"),
                        control.transferLeadership(Optional.empty())))
                .allSatisfy(result -> assertThatThrownBy(result::join)
                        .hasCauseInstanceOf(MembershipRejectedException.class)
                        .hasMessageEndingWith("send the request to the voters at a:1,b:2"));
    }
}
