package io.serviceregistry.node.identity;

import static io.serviceregistry.node.identity.SimIdentityNetwork.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.SimIdentityNetwork.SimNode;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which of two histories may start after a recovery, on a simulated network. */
class RecoveredDirectoryTest {
    private final SimIdentityNetwork network = new SimIdentityNetwork();

    @ParameterizedTest
    @ValueSource(strings = {"ready", "electing", "joining"})
    void aDirectoryFromBeforeARecoveryDoesNotStartBesideARecoveredMember(String state) throws IOException {
        SimNode old = network.founder("n1", "real").ready(THREE).stop();
        SimNode recovered = network.founder("n2", "recovery-1");
        switch (state) {
            case "ready" -> recovered.ready(THREE);
            case "electing" -> recovered.ready(Set.of());
            default -> recovered.sendsIdentity = false;
        }

        assertThat(old.startCopy().refusal(THREE)).contains("before the latest recovery", "reported by n2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecoveryThatHasNeverRunKeepsNoMemberFromStarting(boolean wasReady) throws IOException {
        SimNode n1 =
                network.founder("n1", "real").ready(wasReady ? THREE : Set.of()).stop();
        network.founder("n2", "recovery-1");

        assertThat(n1.startCopy().refusal(THREE)).isEmpty();
    }

    @Test
    void aClusterThatWasBootstrappedAfterARecoveryStartsBesideIt() throws IOException {
        network.founder("n2", "recovery-1").ready(THREE);
        SimNode n1 = network.founder("n1", "real").ready(THREE).stop().startCopy();

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n2").orElseThrow()).contains("n2 has another history");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRecoveredMemberRestartsBesideAnOldDirectoryAndReportsIt(boolean sendsIdentity) throws IOException {
        network.founder("n2", "real").ready(THREE).sendsIdentity = sendsIdentity;
        SimNode n1 = network.founder("n1", "recovery-1").ready(THREE).stop().startCopy();

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n2").orElseThrow()).contains("n2 is from before the latest recovery");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewRecoveryStartsBesideAnotherOneThatDoesNotRunRaft(boolean otherWasReady) throws IOException {
        network.founder("n2", "recovery-1")
                .ready(otherWasReady ? THREE : Set.of())
                .stop()
                .startCopy();
        SimNode n1 = network.founder("n1", "recovery-2");

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n2").orElseThrow()).contains("n2 has another history");
    }

    @Test
    void aNewRecoveryWaitsForTheFormerClusterToStopButNotForItsOwnMembers() throws IOException {
        SimNode old = network.founder("n3", "real").ready(THREE);
        network.founder("n2", "recovery-1").ready(Set.of());
        SimNode n1 = network.founder("n1", "recovery-1");
        assertThat(n1.refusal(THREE)).contains("the former cluster", "reported by n3");

        n1.stop();
        old.stop();

        assertThat(network.founder("n1", "recovery-1").refusal(THREE)).isEmpty();
    }

    @Test
    void aLateMemberJoinsARecoveryThatHasServedAlthoughAnOldNodeRuns() throws IOException {
        network.founder("n3", "real").ready(THREE);
        network.founder("n2", "recovery-1").ready(THREE);

        assertThat(network.founder("n1", "recovery-1").refusal(THREE)).isEmpty();
    }

    @Test
    void aReadyMemberQueriesOnlyTheFormerAddressesThatStillRespond() throws IOException {
        SimNode returned = network.founder("n2", "real");
        SimNode lost = network.founder("n3", "real");
        SimNode n1 = network.founder("n1", "recovery-1");
        lost.stop();
        assertThat(n1.monitor.poll(Set.of())).containsOnlyKeys(returned.address, lost.address);

        n1.ready(Set.of("n1"));

        assertThat(n1.monitor.poll(Set.of())).containsOnlyKeys(returned.address);
    }
}
