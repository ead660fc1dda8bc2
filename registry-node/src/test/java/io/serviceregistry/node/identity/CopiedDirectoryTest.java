package io.serviceregistry.node.identity;

import static io.serviceregistry.node.identity.SimIdentityNetwork.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.SimIdentityNetwork.SimNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how nodes treat clones, snapshots and other copies of a data directory, on a simulated network. */
class CopiedDirectoryTest {
    private final SimIdentityNetwork network = new SimIdentityNetwork();

    @Test
    void aCloneRefusesAndRemainsOutdatedAfterTheOriginalHasStopped() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode original = network.founder("n2", "real").ready(THREE);
        SimNode clone = original.startCopy();
        assertThat(clone.refusal(THREE)).contains("another process is running");
        assertThat(original.refusal(THREE)).isEmpty();

        assertThat(n1.accepts(original.ready(THREE).stop())).isTrue();

        SimNode restarted = clone.stop().startCopy();
        assertThat(restarted.refusal(THREE)).contains("another process is running");
        restarted.refused = Optional.empty();
        assertThat(restarted.refusal(THREE)).contains("outdated copy");
        assertThat(original.startCopy().refusal(THREE)).isEmpty();
    }

    @Test
    void onlyTheFirstOfTwoCopiesThatStartTogetherIsAccepted() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode source = network.founder("n2", "real").ready(THREE).stop();

        assertThat(n1.accepts(source.startCopy().ready(THREE))).isTrue();
        assertThat(n1.accepts(source.startCopy().ready(THREE))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDirectoryFromADrillWithCopiesOfAllNodesStopsNoMember(boolean finalized) throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE, finalized);
        SimNode n2 = network.founder("n2", "real").ready(THREE, finalized).stop();
        assertThat(n1.accepts(n2)).isTrue();
        SimNode stray = n2.startCopy().ready(THREE);
        assertThat(stray.accepts(n1.startCopy().ready(THREE).stop())).isTrue();

        n1.identity.findRejection("n2", stray.identity.headerFor("*")); // its probe at startup
        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.accepts(stray)).isFalse();
        assertThat(n1.accepts(n2.startCopy())).isTrue();
    }

    @Test
    void aDirectoryFromADrillStopsNoMemberThatKnowsNoVersionOfIt() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode drill = network.founder("n2", "real").ready(THREE).stop();
        assertThat(drill.accepts(n1.startCopy().ready(THREE).stop())).isTrue();
        SimNode stray = drill.ready(THREE).startCopy();

        n1.identity.findRejection("n2", stray.identity.headerFor("*")); // its probe at startup

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(stray.refusal(THREE)).contains("has run with other copies");
    }

    @Test
    void aCopyFromBeforeTheClusterGrewStaysOutdatedHoweverOftenItStartsAlone() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(Set.of("n1"));
        SimNode copy = n1.startCopy();
        SimNode n2 = network.founder("n2", "real").ready(THREE);
        assertThat(n2.accepts(n1.ready(THREE).stop())).isTrue();

        for (int start = 0; start < 5; start++) {
            copy = copy.stop().startCopy().ready(Set.of("n1"));
        }

        assertThat(n2.accepts(copy)).isFalse();
        copy.identity.findRejection("n2", n2.identity.headerFor("*")); // a probe of the former address of n1
        copy.monitor.poll(Set.of());
        assertThat(copy.monitor.findRefusal(Set.of("n1")).orElseThrow().message())
                .contains("outdated copy");
    }

    @Test
    void anOutdatedCopyStaysRefusedAfterARestartUntilTheOperatorClearsIt() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode snapshot = network.founder("n2", "real").ready(THREE).stop();
        assertThat(n1.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        SimNode copy = snapshot.startCopy();
        copy.monitor.poll(network.addresses());
        n1.stop(); // before the report is stored
        assertThat(copy.refusal(THREE)).contains("outdated copy");

        SimNode restarted = copy.stop().startCopy();

        assertThat(restarted.refusal(THREE)).contains("outdated copy");
        restarted.refused = Optional.empty();
        assertThat(restarted.refusal(THREE)).isEmpty();
    }

    @Test
    void aNodeDoesNotStartBesideAQuorumOfCopiesUnlessItsOwnClusterServes() throws IOException {
        SimNode snapshot = network.founder("n2", "real").ready(THREE).stop();
        SimNode n1 = network.founder("n1", "real").ready(THREE).stop();
        assertThat(n1.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        n1.ready(THREE);
        SimNode fork = snapshot.startCopy().ready(THREE);

        SimNode starting = n1.startCopy();
        assertThat(starting.refusal(THREE)).contains("has run with other copies", "Each side may have writes");
        assertThat(fork.refusal(THREE)).isEmpty();

        starting.stop();
        network.founder("n3", "real").ready(THREE);
        assertThat(n1.startCopy().refusal(THREE)).isEmpty();
    }

    @Test
    void aDirectoryFromADrillWithAMajorityRefusesAndBlocksNoRestart() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode n2 = network.founder("n2", "real").ready(THREE).stop();
        SimNode n3 = network.founder("n3", "real").ready(THREE);
        assertThat(List.of(n1, n3)).allMatch(member -> member.accepts(n2));
        SimNode drill = n2.startCopy().ready(THREE).stop();
        assertThat(drill.accepts(n1)
                        && drill.accepts(n3.startCopy().ready(THREE).stop()))
                .isTrue();

        SimNode stray = drill.ready(THREE).startCopy();

        assertThat(stray.refusal(THREE)).contains("has run with other copies");
        assertThat(n3.stop().startCopy().refusal(THREE)).isEmpty();
        assertThat(n2.startCopy().refusal(THREE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"2,5,10,true", "3,9,30,false", "3,11,12,true", "4,20,21,false"})
    void aDirectoryWithOtherCommittedEntriesRefusesBesideAQuorum(String range) throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        n1.identity.onCommitted(CommittedRange.parse("3,10,20,true"));
        SimNode stray = network.founder("n2", "real");
        stray.identity.onCommitted(CommittedRange.parse(range));

        assertThat(n1.accepts(stray)).isFalse();
        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(stray.refusal(THREE)).contains("has run with other copies");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2,5,9,true", "3,10,30,true", "3,11,12,false", "4,21,21,true"})
    void rangesOfOneLogAreAccepted(String range) {
        assertThat(CommittedRange.parse(range).contradicts(CommittedRange.parse("3,10,20,true")))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeWithoutAQuorumSupportsOnlyLogsWithTheEntriesThatAnotherHasCommitted(boolean wasReady) throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        n1.identity.onCommitted(new CommittedRange(3, 10, 20, true));
        SimNode n2 = network.founder("n2", "real");
        if (wasReady) {
            n2.ready(THREE).ready(Set.of());
        }
        assertThat(n2.refusal(THREE)).isEmpty();
        n1.stop();

        assertThat(n2.identity.findMissingCommit(3, 19)).isPresent();
        assertThat(n2.identity.findMissingCommit(2, 99)).isPresent();
        assertThat(n2.identity.findMissingCommit(3, 20)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPausedProcessReturnsToRaftOnlyIfNoCopyHasReplacedIt(boolean replaced) throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode n2 = network.founder("n2", "real").ready(THREE);
        SimNode n3 = network.founder("n3", "real").ready(THREE);
        assertThat(n2.refusal(THREE)).isEmpty();
        n2.ready(THREE).clock.advance(Duration.ofSeconds(3));
        if (replaced) {
            assertThat(n1.accepts(n2.startCopy().ready(THREE).stop())).isTrue();
        }

        assertThat(n2.identity.findRaftRejection("n3", n3.identity.headerFor("n2")))
                .isPresent();
        assertThat(n3.identity.findRaftRejection("n2", n2.identity.headerFor("n3")))
                .isPresent();
        n2.monitor.poll(network.addresses());
        assertThat(n2.identity
                        .findRaftRejection("n3", n3.identity.headerFor("n2"))
                        .isPresent())
                .isEqualTo(replaced);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPausedProcessWaitsOneElectionTimeoutUnlessTheMemberWasAlreadyUnresponsive(boolean already)
            throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        network.founder("n2", "real").ready(THREE);
        network.founder("n3", "real").ready(THREE).hung = true;
        for (int second = 0; second < (already ? 4 : 1); second++) {
            n1.monitor.poll(network.addresses());
            n1.clock.advance(Duration.ofSeconds(1));
        }

        n1.clock.advance(Duration.ofSeconds(5)); // the pause, in which the pending probe times out
        n1.monitor.poll(network.addresses());

        assertThat(n1.identity.isSuspended()).isEqualTo(!already);
        n1.clock.advance(SimIdentityNetwork.ELECTION_TIMEOUT);
        assertThat(n1.identity.isSuspended()).isFalse();
    }

    @Test
    void aFormerAddressCountsOnlyWithADirectoryOfThisClusterAndUntilItExpires() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE).stop();
        FormerAddresses former = new FormerAddresses(n1.identity, n1, n1.clock);
        network.founder("n2", "other");
        assertThat(former.poll(network.addresses())).isEmpty();

        network.founder("n3", "real");
        assertThat(former.poll(network.addresses())).hasSize(1);

        n1.clock.advance(FormerAddresses.LIFETIME);
        assertThat(former.poll(network.addresses())).isEmpty();
    }

    @Test
    void aFormerAddressCountsWhileADirectoryFromBeforeARecoveryRespondsThere() throws IOException {
        SimNode n1 = network.founder("n1", "recovery-1").ready(THREE);
        SimNode old = network.founder("n2", "real");
        FormerAddresses former = new FormerAddresses(n1.identity, n1, n1.clock);
        assertThat(former.poll(Set.of(old.address))).containsExactly(old.address);

        old.stop();
        assertThat(former.poll(Set.of(old.address))).isEmpty();

        n1.clock.advance(FormerAddresses.LIFETIME);
        former.poll(Set.of(old.address));
        assertThat(n1.connections).isEmpty();
    }

    @Test
    void bothSidesOfARejectionNameTheOutdatedCopy() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode snapshot = network.founder("n2", "real").ready(THREE).stop();
        assertThat(n1.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        SimNode copy = snapshot.startCopy();

        assertThat(n1.identity
                        .findRaftRejection("n2", copy.identity.headerFor("n1"))
                        .orElseThrow())
                .contains("n2 is an outdated copy");
        assertThat(copy.identity
                        .findRaftRejection("n1", n1.identity.headerFor("n2"))
                        .orElseThrow())
                .contains("n2 is an outdated copy");
    }

    @Test
    void bothSidesOfARejectionNameThePausedNode() throws IOException {
        SimNode n1 = network.founder("n1", "real").ready(THREE);
        SimNode n2 = network.founder("n2", "real").ready(THREE);
        n2.monitor.poll(network.addresses());

        n2.clock.advance(Duration.ofSeconds(3));

        assertThat(n1.identity
                        .findRaftRejection("n2", n2.identity.headerFor("n1"))
                        .orElseThrow())
                .startsWith("n2 ");
        assertThat(n2.identity
                        .findRaftRejection("n1", n1.identity.headerFor("n2"))
                        .orElseThrow())
                .startsWith("n2 ");
    }

    @Test
    void aCopyFromBeforeTheClusterGrewStopsAtTheFirstCallAndQueriesTheCallerAtEachStart() throws IOException {
        Set<String> alone = Set.of("n1");
        SimNode n1 = network.founder("n1", "real").ready(alone);
        SimNode copy = n1.startCopy().ready(alone);
        SimNode n2 = network.founder("n2", "real").ready(THREE);
        assertThat(n2.accepts(n1.ready(THREE).stop())).isTrue();

        assertThat(copy.accepts(n2)).isFalse();
        copy.monitor.poll(Set.of());
        assertThat(copy.monitor.findRefusal(alone).map(Refusal::conflict)).contains(IdentityConflict.OUTDATED_COPY);
        copy.monitor.rememberReporters(Set.of());

        n2.stop();
        copy.refused = Optional.empty(); // a mistake of the operator
        SimNode undetected = copy.stop().startCopy().ready(alone);
        n2.reconnect();
        SimNode restarted = undetected.stop().startCopy();
        restarted.monitor.poll(Set.of());

        assertThat(restarted.monitor.findRefusal(alone).map(Refusal::conflict))
                .contains(IdentityConflict.OUTDATED_COPY);
    }

    @Test
    void aNodeStartsBesideAQuorumOfCopiesIfAMemberWithAQuorumKnowsItsVersion() throws IOException {
        SimNode snapshot = network.founder("n2", "real").ready(THREE).stop();
        SimNode n1 = network.founder("n1", "real").ready(THREE).stop();
        assertThat(n1.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        assertThat(network.founder("n3", "real").ready(THREE).accepts(n1.ready(THREE)))
                .isTrue();
        snapshot.startCopy().ready(THREE);

        SimNode restarted = n1.startCopy();

        assertThat(restarted.refusal(THREE)).isEmpty();
        assertThat(restarted.monitor.rejectedNodes()).isEqualTo(1);
    }
}
