package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.consistency.DigestMismatch;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.LocalLogReader;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessPolicyTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration READY_PERIOD = Duration.ofSeconds(6);
    private static final Optional<String> LEADER = Optional.of("n2");
    private static final Optional<String> NO_LEADER = Optional.empty();
    private static final Permissions GRANTED = new Permissions(
            false, List.of(new Grant("token:pay", List.of(AccessRule.EVERYTHING), "", Grant.NEVER, "")));

    private final ManualClock clock = new ManualClock();
    private final ManualConditions node = new ManualConditions();
    private final StaleReadPolicy staleReads = new StaleReadPolicy(
            new EmptyLog(),
            new ManualConsensus("n1", "n1", "n2", "n3"),
            new ViewPublisher(new CatalogView(StateImage.empty()), Runnable::run),
            ELECTION_TIMEOUT,
            clock,
            Runnable::run);
    private final ReadinessPolicy readiness = new ReadinessPolicy(node, staleReads, ELECTION_TIMEOUT, clock);

    @Test
    void aNodeRejectsRequestsUntilItsFirstReadBarrier() {
        readiness.onListening();
        assertThat(readiness.isStarting()).isTrue();
        assertThat(readiness.mayBeRevoked(GRANTED)).isTrue();
        assertRejects("has not caught up");

        completeBarrier();

        assertThat(readiness.isStarting()).isFalse();
        assertThat(readiness.mayBeRevoked(GRANTED)).isFalse();
        assertThat(readiness.evaluate(LEADER)).isEqualTo(new ReadinessPolicy.Verdict(Availability.READY, ""));
    }

    @Test
    void aNodeWithAStalledThreadIsNotReadyButStillAcceptsRequests() {
        readiness.onListening();
        completeBarrier();

        node.stall = Optional.of("the propose thread has made no progress");
        assertNotReady(LEADER, "no progress");
        assertThat(readiness.notReadyReason()).isEmpty();

        node.stall = Optional.empty();
        assertThat(readiness.evaluate(LEADER).availability()).isEqualTo(Availability.READY);
    }

    @Test
    void aNodeThatShedsClientsIsNotReadyButStillAcceptsRequests() {
        readiness.onListening();
        completeBarrier();

        node.shedsClients = true;

        assertNotReady(LEADER, "behind with its clients");
        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void aNodeIsNotReadyUntilAllOfItsPortsListen() {
        completeBarrier();
        assertNotReady(LEADER, "opening its ports");
        assertNotReady(NO_LEADER, "opening its ports");
        assertThat(readiness.notReadyReason()).as("the open ports serve").isEmpty();

        readiness.onListening();

        assertThat(readiness.evaluate(LEADER).availability()).isEqualTo(Availability.READY);
    }

    @Test
    void anIsolatedNodeLeavesLoadBalancersUntilABarrierSucceedsAgain() {
        becomeReady();
        clock.advance(READY_PERIOD);
        assertThat(readiness.evaluate(LEADER).availability()).isEqualTo(Availability.READY);

        clock.advance(Duration.ofMillis(1));
        assertNotReady(LEADER, "no read barrier has succeeded for 6 s");
        assertNotReady(NO_LEADER, "no leader is known");
        assertThat(readiness.notReadyReason()).as("LOCAL reads need no leader").isEmpty();

        completeBarrier();
        assertThat(readiness.evaluate(LEADER).availability()).isEqualTo(Availability.READY);
    }

    @Test
    void aNodeWithoutALeaderIsElectingForAsLongAsAnOrdinaryElectionTakes() {
        becomeReady();
        clock.advance(READY_PERIOD);

        assertThat(readiness.evaluate(NO_LEADER).availability()).isEqualTo(Availability.ELECTING);
    }

    @ParameterizedTest
    @CsvSource({"READY, true, true", "ELECTING, false, true", "NOT_READY, false, false"})
    void loadBalancersKeepANodeDuringAnElection(Availability availability, boolean ready, boolean acceptsTraffic) {
        NodeHealth status = new NodeHealth("n1", Role.FOLLOWER, "", availability, "");

        assertThat(status.ready()).isEqualTo(ready);
        assertThat(status.acceptsTraffic()).isEqualTo(acceptsTraffic);
    }

    @Test
    void aNodeWhoseStateMayBeWrongRejectsRequests() {
        becomeReady();
        node.restoring = true;
        assertRejects("restored cluster");
        node.repairing = true;
        assertRejects("repairing");
        node.alive = false;
        assertRejects("has closed");
    }

    @Test
    void aNodeRejectsRequestsUntilTheFeatureLevelOfOlderDataHasRisen() {
        node.featureLevel = FeatureLevel.OLDEST_SERVED - 1;
        becomeReady();
        assertRejects("has not risen to feature level " + FeatureLevel.OLDEST_SERVED);

        node.featureLevel = FeatureLevel.OLDEST_SERVED;

        assertThat(readiness.notReadyReason()).isEmpty();
    }

    @Test
    void aNodeWithoutAQuorumServesStaleReadsFromOlderData() {
        node.featureLevel = FeatureLevel.OLDEST_SERVED - 1;
        waitForALeaderInVain();

        assertThat(readiness.servesStaleReads()).isTrue();
    }

    @Test
    void aDivergedNodeIsNotReady() {
        becomeReady();
        node.divergence = Optional.of(new DigestMismatch(40, 1L, 2L));

        assertThat(readiness.divergence()).isPresent();
        assertNotReady(LEADER, "40");
    }

    @Test
    void aRestartedNodeWithoutALeaderServesStaleReadsUntilItCatchesUp() {
        assertThat(readiness.servesStaleReads()).isFalse();
        waitForALeaderInVain();
        assertThat(readiness.servesStaleReads()).isTrue();
        assertThat(readiness.isStarting()).isFalse();
        assertThat(readiness.mayBeRevoked(GRANTED)).isFalse();

        completeBarrier();

        assertThat(readiness.servesStaleReads()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"false, false, false", "true, true, false", "true, false, true"})
    void aNodeWhoseStateMayBeWrongServesNoStaleReads(boolean alive, boolean repairing, boolean restoring) {
        waitForALeaderInVain();
        node.alive = alive;
        node.repairing = repairing;
        node.restoring = restoring;

        assertThat(readiness.servesStaleReads()).isFalse();
    }

    private void waitForALeaderInVain() {
        readiness.tick();
        clock.advance(Duration.ofSeconds(5));
        readiness.tick();
    }

    private void becomeReady() {
        readiness.onListening();
        completeBarrier();
    }

    private void completeBarrier() {
        node.lastBarrierNanos = OptionalLong.of(clock.monotonicNanos());
    }

    private void assertRejects(String reason) {
        assertThat(readiness.notReadyReason().orElseThrow()).contains(reason);
        assertNotReady(LEADER, reason);
    }

    private void assertNotReady(Optional<String> leader, String reason) {
        assertThat(readiness.evaluate(leader).availability()).isEqualTo(Availability.NOT_READY);
        assertThat(readiness.evaluate(leader).reason()).contains(reason);
    }

    private static final class ManualConditions implements ReadinessPolicy.Conditions {
        private boolean alive = true;
        private boolean repairing;
        private boolean restoring;
        private int featureLevel = FeatureLevel.OLDEST_SERVED;
        private boolean shedsClients;
        private Optional<String> stall = Optional.empty();
        private Optional<DigestMismatch> divergence = Optional.empty();
        private OptionalLong lastBarrierNanos = OptionalLong.empty();

        @Override
        public boolean isAlive() {
            return alive;
        }

        @Override
        public boolean isRepairing() {
            return repairing;
        }

        @Override
        public boolean isRestoring() {
            return restoring;
        }

        @Override
        public int featureLevel() {
            return featureLevel;
        }

        @Override
        public Optional<DigestMismatch> divergence() {
            return divergence;
        }

        @Override
        public Optional<String> stall() {
            return stall;
        }

        @Override
        public boolean shedsClients() {
            return shedsClients;
        }

        @Override
        public OptionalLong lastBarrierNanos() {
            return lastBarrierNanos;
        }
    }

    private static final class EmptyLog implements LocalLogReader {
        @Override
        public long committedAtStart() {
            return 0;
        }

        @Override
        public End end() {
            return new End(0, 0);
        }

        @Override
        public void readAfter(long index, Consumer<LogEntry> entries) {}
    }
}
