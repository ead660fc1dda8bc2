package io.serviceregistry.node.replica.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.config.cluster.ReplicasConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.replication.suspension.SuspensionEvidence.ReplicaCount;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaDirectoryTest {
    private final ManualClock clock = new ManualClock();
    private final List<Suspension> shortages = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"0, 0, REPLICA_SHORTAGE", "1, 0, REPLICA_OUTAGE", "2, 1, REPLICA_SHORTAGE"})
    void aShortageOfOneReplicaStartsAfterItsSilenceAndEndsWhenEnoughReplicasReturn(
            int minReady, int left, SuspensionCause later) {
        ReplicaDirectory directory = new ReplicaDirectory(minReady, shortages::add, clock);
        assertThat(tickAfter(Duration.ZERO, directory, left + 1)).isEmpty();
        assertThat(tickAfter(ReplicaDirectory.MAX_SILENCE, directory, left)).isEmpty();

        assertThat(tickAfter(ReplicaDirectory.TICK, directory, left)).containsExactly(SuspensionCause.REPLICA_SHORTAGE);
        assertThat(tickAfter(ReplicaCount.LASTING, directory, left)).containsExactly(later);
        assertThat(tickAfter(ReplicaDirectory.TICK, directory, left + 1)).isEmpty();
    }

    @Test
    void theClientsOfALostReplicaGetTimeToMoveToTheOthers() {
        ReplicaDirectory directory = new ReplicaDirectory(1, shortages::add, clock);
        tickAfter(Duration.ZERO, directory, 2);
        assertThat(tickAfter(ReplicaDirectory.MAX_SILENCE, directory, 1)).isEmpty();

        assertThat(tickAfter(ReplicaDirectory.TICK, directory, 1)).containsExactly(SuspensionCause.REPLICA_LOSS);
        assertThat(shortages.get(0).reason()).contains("replica:r1");
        assertThat(tickAfter(Duration.ofSeconds(2), directory, 1)).containsExactly(SuspensionCause.REPLICA_LOSS);
        assertThat(directory.hasLastingShortage()).isFalse();
        assertThat(tickAfter(Duration.ofSeconds(1), directory, 1)).isEmpty();
    }

    @Test
    void aReplicaThatHasStoppedGracefullySuspendsNothingIfOthersAreLeft() {
        ReplicaDirectory directory = new ReplicaDirectory(1, shortages::add, clock);
        tickAfter(Duration.ZERO, directory, 2);
        directory.onStopping("replica:r1");

        assertThat(tickAfter(Duration.ofSeconds(2), directory, 1)).isEmpty();
    }

    @Test
    void lostReplicasAreForgottenUnlessSomeAreRequired() {
        ReplicaDirectory directory = new ReplicaDirectory(0, shortages::add, clock);
        tickAfter(Duration.ZERO, directory, 1);

        assertThat(tickAfter(ReplicaDirectory.RETENTION.plusSeconds(1), directory, 0))
                .isEmpty();
        assertThat(directory.status().reports()).isEmpty();
        assertThat(tickAfter(Duration.ofDays(1), new ReplicaDirectory(1, shortages::add, clock), 0))
                .containsExactly(SuspensionCause.REPLICA_OUTAGE);
    }

    @Test
    void aReplicaThatHasNeverCaughtUpSuspendsNothing() {
        ReplicaDirectory directory = new ReplicaDirectory(0, shortages::add, clock);
        directory.onReport(
                report(0).toBuilder()
                        .clearAgeMillis()
                        .setNotReadyReason("starting")
                        .build(),
                List.of());

        assertThat(tickAfter(Duration.ofMinutes(1), directory, 0)).isEmpty();
    }

    @Test
    void twoReplicasWithOneIdAreBothListedUntilOneFallsSilent() {
        ReplicaDirectory directory = new ReplicaDirectory(2, shortages::add, clock);
        directory.onReport(report(0), List.of(HostPort.parse("address", "10.0.0.1:7400")));

        assertThat(tickAfter(Duration.ZERO, directory, 1)).isEmpty();
        assertThat(directory.status().readyIds()).containsExactly("replica:r0", "replica:r0");

        tickAfter(Duration.ofSeconds(2), directory, 1);
        assertThat(directory.status().reports()).hasSize(1);
    }

    @Test
    void atTheLimitANewReplicaDisplacesOnlySilentOnes() {
        ReplicaDirectory directory = new ReplicaDirectory(0, shortages::add, clock);
        tickAfter(Duration.ZERO, directory, ReplicasConfig.MAX_REPLICAS);
        assertThat(directory.onReport(report(-1), List.of())).isFalse();

        tickAfter(Duration.ofSeconds(2), directory, ReplicasConfig.MAX_REPLICAS - 1);

        assertThat(directory.onReport(report(-1), List.of())).isTrue();
    }

    @Test
    void aLeaderThatNoReplicaReachesHandsOverToAFollowerThatOneReaches() {
        ReplicaDirectory directory = new ReplicaDirectory(1, shortages::add, clock);
        List<String> transfers = new ArrayList<>();
        PeerStatusSource peers = (id, timeout) -> CompletableFuture.completedFuture(StatusResponse.newBuilder()
                .setReady(true)
                .addAllReplicas(id.equals("n3") ? List.of(report(0)) : List.of())
                .build());
        var monitor = new ReplicaReachabilityMonitor(
                new ManualConsensus("n1", "n1", "n2", "n3").becomeLeader(1), directory, peers, transfers::add, clock);
        tickAfter(Duration.ofSeconds(1), directory, 0);
        monitor.tick();
        assertThat(transfers).isEmpty();

        tickAfter(ReplicaCount.LASTING, directory, 0);
        monitor.tick();

        assertThat(transfers).containsExactly("n3");
        tickAfter(ReplicaReachabilityMonitor.TICK, directory, 0);
        monitor.tick();
        assertThat(transfers).as("right after an attempt").hasSize(1);
        tickAfter(ReplicaReachabilityMonitor.MIN_TRANSFER_INTERVAL, directory, 0);
        monitor.tick();
        assertThat(transfers).hasSize(2);
    }

    private List<SuspensionCause> tickAfter(Duration time, ReplicaDirectory directory, int reporting) {
        clock.advance(time);
        IntStream.range(0, reporting).forEach(i -> directory.onReport(report(i), List.of()));
        shortages.clear();
        directory.tick();
        return shortages.stream().map(Suspension::cause).toList();
    }

    private static ReplicaStatus report(int number) {
        return ReplicaStatus.newBuilder()
                .setNodeId("replica:r" + number)
                .setAgeMillis(1)
                .build();
    }
}
