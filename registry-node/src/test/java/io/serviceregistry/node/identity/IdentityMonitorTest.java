package io.serviceregistry.node.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.testkit.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which nodes accept each other, and which side of a conflict stops, on a simulated network. */
class IdentityMonitorTest {
    private static final Set<String> THREE = Set.of("n1", "n2", "n3");

    private final Map<HostPort, SimNode> network = new HashMap<>();
    private int processes;

    @Test
    void oneForeignNodeStopsItselfAndNoMember() throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE);
        founder("n2", "real").ready(THREE);
        SimNode stray = founder("n3", "other");

        assertThat(stray.refusal(THREE)).contains("another bootstrap", "n1, n2", "members replace n3");
        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.accepts(stray)).isFalse();
        assertThat(stray.accepts(n1)).isFalse();
        assertThat(n1.monitor.findRejectionOf("n3")).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLaterRecoveryKeepsANodeFromStartingButStopsNoReadyOne(boolean finalized) throws IOException {
        SimNode running = founder("n1", "recovery-1").ready(THREE, finalized);
        SimNode lost = founder("n2", "recovery-1").ready(THREE, finalized).stop();
        SimNode recovered = founder("n3", "recovery-2");
        recovered.ready(THREE, finalized); // behind a partition

        assertThat(lost.startCopy().refusal(THREE)).contains("before the latest recovery", "reported by n3");
        assertThat(running.refusal(THREE)).isEmpty();
        assertThat(running.monitor.rejectedNodes()).isEqualTo(1);
        assertThat(recovered.stop().startCopy().refusal(THREE)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"recovery-", "same-id-recovery-"})
    void aRecoveryWaitsWhileAnotherHistoryRunsAtAFormerAddress(String prefix) throws IOException {
        founder("n3", "lost");
        SimNode earlier = founder("n1", prefix + 1).ready(Set.of("n1"));
        SimNode recovered = founder("n2", prefix + 2);
        recovered.monitor.poll(Set.of());
        assertThat(recovered.monitor.findRefusal(Set.of("n2")).orElseThrow())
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
            founder(id, "other").ready(THREE);
        }
        founder("n2", "real").ready(THREE);
        SimNode n1 = founder("n1", "real").ready(THREE);

        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.monitor.findRejectionOf("n2")).isEmpty();
    }

    @Test
    void anOutnumberedNodeProceedsWhenASecondOneIsBackOnItsDirectory() throws IOException {
        SimNode n1 = founder("n1", "real");
        SimNode wrong = founder("n2", "other");
        founder("n3", "other");
        assertThat(n1.refusal(THREE)).isNotEmpty();

        wrong.stop();
        founder("n2", "real");

        assertThat(n1.refusal(THREE)).isEmpty();
    }

    @Test
    void aNodeThatBootstrappedAloneStopsWhenItsClusterCallsAndAlsoAfterARestart() throws IOException {
        SimNode lost = founder("n1", "real").ready(THREE).stop();
        SimNode alone = founder("n1", "other").ready(Set.of("n1"));
        for (String id : List.of("n2", "n3")) {
            SimNode member = founder(id, "real").ready(THREE);
            assertThat(member.accepts(lost)).isTrue();
            assertThat(member.refusal(THREE)).isEmpty();
        }
        alone.monitor.poll(Set.of());
        assertThat(alone.monitor.findRefusal(Set.of("n1"))).isPresent();

        alone.monitor.rememberReporters(Set.of());
        SimNode restarted = alone.stop().startCopy();
        restarted.monitor.poll(Set.of());

        assertThat(restarted.monitor.findRefusal(Set.of("n1"))).isPresent();
        network.clear();
        assertThat(restarted.refusal(Set.of("n1")))
                .as("while its cluster restarts")
                .isNotEmpty();
    }

    @Test
    void aDirectoryIsSupersededByTheConfigurationAndNotByAnInvitation() throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode old = founder("n2", "real").ready(THREE);
        VoterId successor = VoterId.parse("n2@40-abc");
        SimNode invited = new SimNode(successor, "real", KnownVoters.NONE);
        assertThat(n1.accepts(invited)).isTrue();
        assertThat(n1.accepts(old)).isTrue();
        assertThat(old.accepts(n1)).isTrue();

        n1.identity.onConfiguration(List.of(successor));
        n1.identity.onConfiguration(List.of(VoterId.parse("n2@7-def"))); // a replayed configuration

        assertThat(n1.accepts(old)).isFalse();
        assertThat(old.accepts(n1)).isFalse();
        assertThat(old.refusal(THREE)).contains("superseded");
        assertThat(invited.refusal(THREE)).isEmpty();

        network.clear();
        assertThat(old.startCopy().refusal(THREE)).as("after a restart").contains("superseded");
    }

    @Test
    void aCloneRefusesAndRemainsOutdatedAfterTheOriginalHasStopped() throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode original = founder("n2", "real").ready(THREE);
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
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode source = founder("n2", "real").ready(THREE).stop();

        assertThat(n1.accepts(source.startCopy().ready(THREE))).isTrue();
        assertThat(n1.accepts(source.startCopy().ready(THREE))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDirectoryFromADrillWithCopiesOfAllNodesStopsNoMember(boolean finalized) throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE, finalized);
        SimNode n2 = founder("n2", "real").ready(THREE, finalized).stop();
        assertThat(n1.accepts(n2)).isTrue();
        SimNode stray = n2.startCopy().ready(THREE);
        assertThat(stray.accepts(n1.startCopy().ready(THREE).stop())).isTrue();

        n1.identity.findRejection("n2", stray.identity.headerFor("*")); // its probe at startup
        assertThat(n1.refusal(THREE)).isEmpty();
        assertThat(n1.accepts(stray)).isFalse();
        assertThat(n1.accepts(n2.startCopy())).isTrue();
    }

    @Test
    void aCopyFromBeforeTheClusterGrewStaysOutdatedHoweverOftenItStartsAlone() throws IOException {
        SimNode n1 = founder("n1", "real").ready(Set.of("n1"));
        SimNode copy = n1.startCopy();
        SimNode n2 = founder("n2", "real").ready(THREE);
        assertThat(n2.accepts(n1.ready(THREE).stop())).isTrue();

        for (int start = 0; start < 5; start++) {
            copy = copy.stop().startCopy().ready(Set.of("n1"));
        }

        assertThat(n2.accepts(copy)).isFalse();
        copy.identity.findRejection("n2", n2.identity.headerFor("*")); // a probe of the former address of n1
        copy.monitor.poll(Set.of());
        assertThat(copy.monitor.findRefusal(Set.of("n1")).orElseThrow()).contains("outdated copy");
    }

    @Test
    void anOutdatedCopyStaysRefusedAfterARestartUntilTheOperatorClearsIt() throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode snapshot = founder("n2", "real").ready(THREE).stop();
        assertThat(n1.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        SimNode copy = snapshot.startCopy();
        copy.monitor.poll(network.keySet());
        n1.stop(); // before the report is stored
        assertThat(copy.refusal(THREE)).contains("outdated copy");

        SimNode restarted = copy.stop().startCopy();

        assertThat(restarted.refusal(THREE)).contains("outdated copy");
        restarted.refused = Optional.empty();
        assertThat(restarted.refusal(THREE)).isEmpty();
    }

    @Test
    void aNodeDoesNotStartBesideAQuorumOfCopiesUnlessItsOwnClusterServes() throws IOException {
        SimNode snapshot = founder("n2", "real").ready(THREE).stop();
        SimNode n1 = founder("n1", "real").ready(THREE).stop();
        assertThat(n1.accepts(snapshot.startCopy().ready(THREE).stop())).isTrue();
        n1.ready(THREE);
        SimNode fork = snapshot.startCopy().ready(THREE);

        SimNode starting = n1.startCopy();
        assertThat(starting.refusal(THREE)).contains("has run with other copies", "Each side may have writes");
        assertThat(fork.refusal(THREE)).isEmpty();

        starting.stop();
        founder("n3", "real").ready(THREE);
        assertThat(n1.startCopy().refusal(THREE)).isEmpty();
    }

    @Test
    void aDelayedMessageOfTheCurrentProcessIsAccepted() throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode n2 = founder("n2", "real");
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
        SimNode n1 = founder("n1", "real");
        n1.ready(THREE, false);
        assertThat(n1.identity.findRejection("n2", "")).isEmpty();
        assertThat(n1.startCopy().identity.findRejection("n2", "")).isEmpty();

        n1.ready(THREE);

        assertThat(n1.identity.findRejection("n2", "")).isPresent();
        assertThat(n1.identity.findRejection("n2", "real x y z -")).isPresent();
    }

    @Test
    void aSoleVoterStartsToCountWhenTheUpgradeIsFinalized() throws IOException {
        SimNode n1 = founder("n1", "real").ready(Set.of("n1"), false).ready(Set.of("n1"));
        assertThat(n1.disk.directories().get("n1").generation()).isEqualTo(1);
    }

    @Test
    void aDirectoryFromADrillWithAMajorityRefusesAndBlocksNoRestart() throws IOException {
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode n2 = founder("n2", "real").ready(THREE).stop();
        SimNode n3 = founder("n3", "real").ready(THREE);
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
        SimNode n1 = founder("n1", "real").ready(THREE);
        n1.identity.onCommitted(CommittedRange.parse("3,10,20,true"));
        SimNode stray = founder("n2", "real");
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
        SimNode n1 = founder("n1", "real").ready(THREE);
        n1.identity.onCommitted(new CommittedRange(3, 10, 20, true));
        SimNode n2 = founder("n2", "real");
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
        SimNode n1 = founder("n1", "real").ready(THREE);
        SimNode n2 = founder("n2", "real").ready(THREE);
        SimNode n3 = founder("n3", "real").ready(THREE);
        assertThat(n2.refusal(THREE)).isEmpty();
        n2.ready(THREE).clock.advance(Duration.ofSeconds(3));
        if (replaced) {
            assertThat(n1.accepts(n2.startCopy().ready(THREE).stop())).isTrue();
        }

        assertThat(n2.identity.findRaftRejection("n3", n3.identity.headerFor("n2")))
                .isPresent();
        assertThat(n3.identity.findRaftRejection("n2", n2.identity.headerFor("n3")))
                .isPresent();
        n2.monitor.poll(network.keySet());
        assertThat(n2.identity
                        .findRaftRejection("n3", n3.identity.headerFor("n2"))
                        .isPresent())
                .isEqualTo(replaced);
    }

    private SimNode founder(String id, String bootstrap) {
        return new SimNode(new VoterId(id, 0, bootstrap + id), bootstrap, KnownVoters.NONE);
    }

    /** One process, at an address of its own. */
    private final class SimNode implements IdentityProbeClient, RefusalStore {
        private final HostPort address = new HostPort("host", ++processes);
        private final ManualClock clock = new ManualClock();
        private final VoterId voter;
        private final String bootstrap;
        private final MemberIdentity identity;
        private final IdentityMonitor monitor;
        private KnownVoters disk;
        private boolean waiting = true;
        private Optional<String> refused = Optional.empty();

        SimNode(VoterId voter, String bootstrap, KnownVoters stored) {
            this.voter = voter;
            this.bootstrap = bootstrap;
            this.disk = stored;
            this.identity =
                    new MemberIdentity(voter, bootstrap, processes, address, stored, next -> disk = next, clock);
            this.monitor = new IdentityMonitor(
                    identity, this, bootstrap.contains("recovery") ? Set.copyOf(network.keySet()) : Set.of(), this);
            network.put(address, this);
        }

        SimNode ready(Set<String> members) throws IOException {
            return ready(members, true);
        }

        SimNode ready(Set<String> members, boolean finalized) throws IOException {
            waiting = false;
            monitor.onRunning();
            identity.save(members, finalized, processes);
            return this;
        }

        SimNode stop() {
            network.remove(address);
            return this;
        }

        SimNode startCopy() {
            SimNode copy = new SimNode(voter, bootstrap, disk);
            copy.refused = refused;
            return copy;
        }

        boolean accepts(SimNode sender) {
            return identity.findRejection(sender.voter.nodeId(), sender.identity.headerFor(voter.nodeId()))
                    .isEmpty();
        }

        @Override
        public Optional<String> find() {
            return refused;
        }

        @Override
        public void write(String reason) {
            refused = Optional.of(reason);
        }

        String refusal(Set<String> voters) throws IOException {
            monitor.poll(network.keySet());
            return monitor.findRefusal(voters).orElse("");
        }

        @Override
        public CompletableFuture<IdentityProbeClient.Response> probe(HostPort target, Duration timeout) {
            SimNode other = network.get(target);
            if (other == null) {
                return CompletableFuture.failedFuture(new IOException("connection refused"));
            }
            other.accepts(this);
            IdentityHeader header = IdentityHeader.parse(other.identity.headerFor(voter.nodeId()))
                    .orElseThrow();
            return CompletableFuture.completedFuture(new IdentityProbeClient.Response(
                    other.voter.nodeId(),
                    other.bootstrap,
                    header,
                    other.waiting,
                    bootstrap.startsWith("recovery") && !bootstrap.equals(other.bootstrap)
                            ? Lineage.BOTH_RECOVERED
                            : Lineage.SAME));
        }

        @Override
        public void retainConnections(Set<HostPort> addresses) {}

        @Override
        public void close() {}
    }
}
