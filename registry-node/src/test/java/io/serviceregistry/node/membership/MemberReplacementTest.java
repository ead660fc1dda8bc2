package io.serviceregistry.node.membership;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.membership.DiskReplacementClient.Pending;
import io.serviceregistry.node.membership.DiskReplacementClient.Request;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.MembershipRejectedException;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class MemberReplacementTest {
    private final ManualClock clock = new ManualClock();
    private SimulatedMembers cluster = new SimulatedMembers(3);

    @Test
    void anEmptyMemberIsInvitedOnlyAfterItsRemovalAndKeepsItsAddresses() {
        var before = cluster.members();
        cluster.wipe("n3");

        cluster.leader("n1").replace("n3").join();

        assertThat(cluster.steps).containsExactly("voters [n1, n2]", "invite n3", "voters [n1, n2, n3]");
        assertThat(cluster.members()).isEqualTo(before);
    }

    @Test
    void aMemberThatHasItsDataIsRejected() {
        assertRejected("n1", "n1 has not lost its disk");
        assertRejected("n2", "n2 has not lost its disk");
    }

    @Test
    void aBootstrapNodeThatIsStillStartingIsRejected() {
        cluster.install("n3", MembershipRecord.fresh("n3-first"));
        assertRejected("n3", "n3 has not lost its disk");
    }

    @Test
    void aMemberThatIsDownIsRejected() {
        cluster.down.add("n3");
        assertRejected("n3", "start n3 there with an empty data directory");
    }

    @Test
    void aRestoredDirectoryIsRejectedBeforeTheRemoval() {
        cluster.install("n3", MembershipRecord.restored("other", "77aa"));
        assertRejected("n3", "was restored from a backup");
    }

    @Test
    void aNodeThatAllowsLessThanTheDataIsRejectedUnlessAVoterDoesToo() {
        StateMachineDriver registry = cluster.registry;
        registry.apply(new SetDataLimit(registry.term(), 1 << 20));
        registry.registerMany("a", 100, 15_000, 0);
        cluster.wipe("n3");
        cluster.supportedDataBytes = 1_024;
        assertRejected("n3", "n3 allows 1.0 KiB of data, and the cluster has");

        registry.apply(new SetDataLimit(registry.term(), 1_024));
        cluster.leader("n1").replace("n3").join();
        assertThat(cluster.steps).contains("invite n3");
    }

    @Test
    void anUnknownNodeIsNotFound() {
        assertThatThrownBy(cluster.leader("n1").replace("n9")::join).cause().has(errorCode(ErrorCode.MEMBER_NOT_FOUND));
    }

    @Test
    void anEmptyProcessDoesNotReplaceAMemberThatStillResponds() {
        cluster.wipe("n3");
        cluster.terms.put("n3", SimulatedMembers.TERM);
        assertRejected("n3", "two processes run as n3");
    }

    @Test
    void twoEmptyMembersOfThreeAreRejected() {
        cluster.wipe("n2");
        cluster.wipe("n3");
        assertRejected("n3", "no majority");
    }

    @Test
    void oneEmptyMemberOfTwoIsRejected() {
        cluster = new SimulatedMembers(2);
        cluster.wipe("n2");
        assertRejected("n2", "only 1 of 2 members respond");
    }

    @Test
    void twoEmptyMembersOfFiveAreReplaced() {
        cluster = new SimulatedMembers(5);
        cluster.wipe("n4");
        cluster.wipe("n5");

        cluster.leader("n1").replace("n4").join();
        cluster.leader("n1").replace("n5").join();

        assertThat(cluster.members()).hasSize(5);
    }

    @Test
    void anotherLeaderResumesAfterTheRemoval() {
        cluster.wipe("n3");
        cluster.afterNextChange = () -> cluster.down.add("n3");
        assertThatThrownBy(cluster.leader("n1").replace("n3")::join)
                .hasCauseInstanceOf(IndeterminateOutcomeException.class)
                .hasMessageContaining("repeat registryctl members replace n3");

        cluster.down.clear();
        cluster.leader("n2").replace("n3").join();

        assertThat(cluster.steps).containsExactly("voters [n1, n2]", "invite n3", "voters [n1, n2, n3]");
    }

    @Test
    void aDeposedLeaderInvitesNoNode() {
        cluster.wipe("n3");
        cluster.afterNextChange = () -> cluster.terms.put("n2", SimulatedMembers.TERM + 1);

        assertThat(cluster.leader("n1").replace("n3")).isCompletedExceptionally();
        assertThat(cluster.node("n3").phase()).isEqualTo(NodeMembershipPhase.NEW);
    }

    @Test
    void aRestartedNodeResumesItsAutomaticReplacementWithAnotherLeader() {
        cluster.wipe("n3");
        cluster.afterNextChange = () -> cluster.down.add("n3");
        poll("n3", "n1", true);
        assertThat(cluster.steps).containsExactly("voters [n1, n2]");

        cluster.down.clear();
        poll("n3", "n2", true);

        assertThat(cluster.members()).hasSize(3);
        assertThat(cluster.node("n3").isReplacing()).isFalse();
    }

    @Test
    void aNodeThatAnOperatorRemovedDoesNotRejoinAutomatically() {
        cluster.leader("n1").remove("n3").join();
        cluster.wipe("n3");

        assertThat(poll("n3", "n1", true)).isEqualTo("n3 is not a member");
        assertThat(cluster.members()).hasSize(2);
    }

    @Test
    void aLeaderWithoutTheSettingReplacesNoNode() {
        cluster.wipe("n3");

        assertThat(poll("n3", "n1", false)).isEqualTo("membership.auto-replace is false on the leader");
        assertThat(cluster.steps).isEmpty();
    }

    @Test
    void aRequestFromASecondProcessIsRejected() {
        var response = new DiskReplacementHandler(cluster.leader("n1"), true).handle(new Request("n3", "second", true));

        assertThat(response).isCompletedWithValue(new Pending("another process runs as n3 at n3:2"));
        assertThat(cluster.steps).isEmpty();
    }

    @Test
    void aWaitingNodeNamesTheCommandToRun() {
        cluster.wipe("n3");
        assertThat(advice("n3", "n1", "n2")).isEqualTo("run registryctl members replace n3");

        cluster.wipe("n2");
        assertThat(advice("n3", "n1", "n2")).contains("n2, n3", "--salvage").doesNotContain("members replace");
        assertThat(advice("n3", "n2")).contains("if this is not the first start", "--salvage");
        assertThat(advice("n3")).isEmpty();
    }

    private String advice(String nodeId, String... responding) {
        return LostDiskRecoveryHint.of(
                cluster.node(nodeId).info(),
                List.of(responding).stream().map(id -> cluster.node(id).info()).toList());
    }

    /** Polls a new replacement requester for a few seconds, as after a restart. Returns the leader's reason for not replacing the node. */
    private String poll(String nodeId, String leaderId, boolean enabled) {
        DiskReplacementHandler handler = new DiskReplacementHandler(cluster.leader(leaderId), enabled);
        DiskReplacementClient calls = (target, address, request) ->
                target.equals(leaderId) ? handler.handle(request) : new CompletableFuture<>();
        var requester =
                new DiskReplacementRequester(cluster.configured, cluster.node(nodeId), calls, clock, Runnable::run);
        for (int i = 0; i < 3; i++) {
            requester.poll();
            clock.advance(Duration.ofSeconds(1));
        }
        return requester.pendingReason();
    }

    private void assertRejected(String nodeId, String reason) {
        assertThatThrownBy(cluster.leader("n1").replace(nodeId)::join)
                .hasCauseInstanceOf(MembershipRejectedException.class)
                .hasMessageContaining(reason);
        assertThat(cluster.steps).isEmpty();
    }
}
