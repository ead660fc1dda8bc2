package io.serviceregistry.node.identity;

import static io.serviceregistry.node.identity.SimIdentityNetwork.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.identity.SimIdentityNetwork.SimNode;
import io.serviceregistry.node.testkit.ManualClock;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which nodes accept each other, and which side of a conflict stops, on a simulated network. */
class IdentityMonitorTest {
    private final SimIdentityNetwork network = new SimIdentityNetwork();

    @Test
    void oneForeignNodeStopsItselfAndNoMember() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        network.founder("n2", "real").ready(THREE);
        SimNode stray = network.founder("n3", "other");

        assertThat(stray.refusal(THREE)).contains("another bootstrap", "n1, n2", "members replace n3");
        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.accepts(stray)).isFalse();
        assertThat(stray.accepts(n1)).isFalse();
        assertThat(n1.monitor.findRejectionOf("n3")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLaterRecoveryKeepsANodeFromStartingButStopsNoReadyOne(boolean finalized) throws IOException {
        SimNode running = network.founder("n1", "recovery-1").ready(THREE, finalized);
        SimNode lost =
                network.founder("n2", "recovery-1").ready(THREE, finalized).stop();
        SimNode recovered = network.founder("n3", "recovery-2");
        recovered.ready(THREE, finalized); // behind a partition

        assertThat(lost.startCopy().refusal(THREE)).contains("before the latest recovery", "reported by n3");
        assertThat(running.refusal(THREE)).isEmpty();
        assertThat(running.monitor.rejectedNodes()).isEqualTo(1);
        assertThat(recovered.stop().startCopy().refusal(THREE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"recovery-", "same-id-recovery-"})
    void aRecoveryWaitsWhileAnotherHistoryRunsAtAFormerAddress(String prefix) throws IOException {
        network.founder("n3", "lost");
        SimNode earlier = network.founder("n1", prefix + 1).ready(Set.of("n1"));
        SimNode recovered = network.founder("n2", prefix + 2);
        recovered.monitor.poll(Set.of());
        assertThat(recovered.monitor.findRefusal(Set.of("n2")).orElseThrow().message())
                .contains("another recovery of it is running", "n1 at");
        assertThat(earlier.refusal(Set.of("n1"))).isEmpty();

        earlier.stop();
        assertThat(recovered.refusal(Set.of("n2")))
                .as("the other history may only be restarting")
                .isNotEmpty();
        recovered.refused = Optional.empty();
        assertThat(recovered.refusal(Set.of("n2"))).isEmpty();
        recovered.ready(Set.of("n2"));
        assertThat(earlier.startCopy().refusal(Set.of("n1"))).contains("before the latest recovery");
    }

    @Test
    void aWholeForeignClusterAtOtherAddressesStopsNoMember() throws IOException {
        for (String id : THREE) {
            network.founder(id, "other").ready(THREE);
        }
        network.founder("n2", "real").ready(THREE);
        SimNode n1 = network.founder("n1", "real").ready(THREE);

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n2")).isEmpty();
    }

    @Test
    void anOutnumberedNodeProceedsWhenASecondOneIsBackOnItsDirectory() throws IOException {
        SimNode n1 = network.founder("n1", "real");
        SimNode wrong = network.founder("n2", "other");
        network.founder("n3", "other");
        assertThat(n1.refusal(THREE)).isNotEmpty();

        wrong.stop();
        network.founder("n2", "real");

        assertThat(n1.refusal(THREE)).isEmpty();
    }

    @Test
    void aNodeThatBootstrappedAloneStopsWhenItsClusterCallsAndAlsoAfterARestart() throws IOException {
        SimNode lost = network.founder("n1", "real").ready(THREE).stop();
        SimNode alone = network.founder("n1", "other").ready(Set.of("n1"));
        for (String id : List.of("n2", "n3")) {
            SimNode member = network.founder(id, "real").ready(THREE);
            assertThat(member.accepts(lost)).isTrue();
            assertThat(member.refusal(THREE)).isEmpty();
        }
        alone.monitor.poll(Set.of());
        assertThat(alone.monitor.findRefusal(Set.of("n1"))).isPresent();

        alone.monitor.rememberReporters(Set.of());
        SimNode restarted = alone.stop().startCopy();
        restarted.monitor.poll(Set.of());

        assertThat(restarted.monitor.findRefusal(Set.of("n1"))).isPresent();
        network.stopAll();
        assertThat(restarted.refusal(Set.of("n1")))
                .as("while its cluster restarts")
                .isNotEmpty();
    }

    @Test
    void aDirectoryIsSupersededByTheConfigurationAndNotByAnInvitation() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode old = network.founder("n2", "real").ready(THREE);
        VoterId successor = VoterId.parse("n2@40-abc");
        SimNode invited = network.start(successor, "real");
        assertThat(n1.accepts(invited)).isTrue();
        assertThat(n1.accepts(old)).isTrue();
        assertThat(old.accepts(n1)).isTrue();

        n1.identity.onConfiguration(List.of(successor));
        n1.identity.onConfiguration(List.of(VoterId.parse("n2@7-def"))); // a replayed configuration

        assertThat(n1.accepts(old)).isFalse();
        assertThat(old.accepts(n1)).isFalse();
        assertThat(old.refusal(THREE)).contains("superseded");
        assertThat(invited.refusal(THREE)).isEmpty();

        network.stopAll();
        assertThat(old.startCopy().refusal(THREE)).as("after a restart").contains("superseded");
    }

    @Test
    void aDelayedMessageOfTheCurrentProcessIsAccepted() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode n2 = network.founder("n2", "real");
        String delayed = n2.identity.headerFor("n1");

        assertThat(n1.accepts(n2.ready(THREE))).isTrue();
        assertThat(n1.identity.findRejection("n2", delayed)).isEmpty();
    }

    @Test
    void aGenerationThatWasNotStoredIsNeverSent() {
        MemberIdentity identity = new MemberIdentity(
                new VoterId("n1", 0, "a"),
                "real",
                1,
                new HostPort("n1", 1),
                KnownVoters.NONE,
                voters -> {
                    throw new IOException("disk full");
                },
                new ManualClock());
        String before = identity.headerFor("n2");

        assertThatThrownBy(() -> identity.save(THREE, true, 1)).hasMessage("disk full");
        assertThat(identity.headerFor("n2")).isEqualTo(before);
    }

    @Test
    void aCallWithoutAnIdentityIsAcceptedOnlyUntilTheUpgradeIsComplete() throws IOException {
        SimNode n1 = network.founder("n1", "real");
        n1.ready(THREE, false);
        assertThat(n1.identity.findRejection("n2", "")).isEmpty();
        assertThat(n1.startCopy().identity.findRejection("n2", "")).isEmpty();

        n1.ready(THREE);

        assertThat(n1.identity.findRejection("n2", "")).isPresent();
        assertThat(n1.identity.findRejection("n2", "real x y z -")).isPresent();
    }

    @Test
    void aSoleVoterStartsToCountWhenTheUpgradeIsFinalized() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(Set.of("n1"), false).ready(Set.of("n1"));
        assertThat(n1.disk.directories().get("n1").generation()).isEqualTo(1);
    }

    @Test
    void aRaftRequestFromAnotherBootstrapIsRejected() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode n2 = network.founder("n2", "real").ready(THREE);
        SimNode stray = network.founder("n3", "other").ready(THREE);

        assertThat(n1.identity.findRaftRejection("n2", n2.identity.headerFor("n1")))
                .isEmpty();
        assertThat(n1.identity
                        .findRaftRejection("n3", stray.identity.headerFor("n1"))
                        .orElseThrow())
                .contains("n3 belongs to another bootstrap");
    }

    @Test
    void aNodeOfAnEarlierReleaseIsJudgedByItsBootstrap() throws IOException {
        network.founder("n2", "real").ready(THREE, false).sendsIdentity = false;
        network.founder("n3", "other").ready(THREE, false).sendsIdentity = false;
        SimNode n1 = network.founder("n1", "real");

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n2")).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n3").orElseThrow()).contains("another bootstrap", "members replace n3");
    }

    @Test
    void oneForeignNodeDoesNotStopTheOtherOfTwoMembers() throws IOException {
        Set<String> two = Set.of("n1", "n2");
        SimNode n1 = network.founder("n1", "real").ready(two);
        network.founder("n2", "other").ready(two);

        assertThat(n1.refusal(two)).isEmpty();
    }

    @Test
    void oneForeignNodeDoesNotStopASoleVoter() throws IOException {
        SimNode stray = network.founder("n2", "other").ready(THREE);
        assertThat(stray.accepts(network.founder("n1", "other").ready(THREE).stop()))
                .isTrue();
        SimNode n1 = network.founder("n1", "real").ready(Set.of("n1"));

        assertThat(n1.refusal(Set.of("n1"))).isEmpty();
        assertThat(n1.monitor.rejectedNodes()).isEqualTo(1);
    }

    @Test
    void anInvitationSupersedesNoDirectoryAtAMemberWithoutAQuorum() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE).ready(Set.of());
        SimNode current = network.founder("n2", "real").ready(THREE);

        assertThat(n1.accepts(network.start(VoterId.parse("n2@40-abc"), "real")))
                .isTrue();
        assertThat(n1.accepts(current)).isTrue();
    }

    @Test
    void theConfigurationOfTheBootstrapSupersedesNoDirectory() {
        SimNode n1 = network.founder("n1", "real");
        SimNode n2 = network.founder("n2", "real");

        n1.identity.onConfiguration(THREE.stream().map(VoterId::parse).toList());

        assertThat(n1.accepts(n2)).isTrue();
        assertThat(n2.accepts(n1)).isTrue();
    }

    @Test
    void aDirectoryThatWasReplacedBeforeTheUpgradeIsSuperseded() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode old = network.founder("n2", "real").ready(THREE, false).stop();
        SimNode successor = network.start(new VoterId("n2", 0, "new-disk"), "real");
        assertThat(n1.accepts(successor.ready(THREE))).isTrue();

        SimNode returned = old.startCopy();

        assertThat(n1.accepts(returned)).isFalse();
        assertThat(returned.refusal(THREE)).contains("superseded");
    }

    @Test
    void aReplacementIsRememberedAfterARestartWithoutAQuorum() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode old = network.founder("n2", "real").ready(THREE);
        n1.identity.onConfiguration(List.of(VoterId.parse("n2@40-abc")));

        SimNode restarted = n1.ready(Set.of()).stop().startCopy();

        assertThat(restarted.accepts(old)).isFalse();
        assertThat(restarted.identity.lastMembers()).isEqualTo(THREE);
    }

    @Test
    void aNodeRemembersABoundedNumberOfOthersAndStillTracksThose() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode snapshot = network.founder("n2", "real").ready(THREE);
        assertThat(snapshot.accepts(n1) && n1.accepts(snapshot.ready(THREE))).isTrue();
        for (int i = 0; i < 1_100; i++) {
            n1.accepts(network.founder("former-" + i, "real").ready(THREE));
        }

        assertThat(n1.accepts(snapshot.startCopy().ready(THREE))).isTrue();

        assertThat(n1.accepts(snapshot)).isFalse();
        assertThat(n1.ready(THREE).disk.directories()).hasSize(1 + 1_024);
    }
}
