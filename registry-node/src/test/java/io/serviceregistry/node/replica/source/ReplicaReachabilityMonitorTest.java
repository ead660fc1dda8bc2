package io.serviceregistry.node.replica.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.cluster.PeerStatusSource;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicaReachabilityMonitorTest {
    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3").becomeLeader(1);
    private final StatusResponse.Builder follower = StatusResponse.newBuilder()
            .setReady(true)
            .setStateDigest("0")
            .addReplicas(ReplicaStatus.newBuilder().setNodeId("replica:r1").setAgeMillis(1));

    @Test
    void leadershipGoesToOnlyOneOfTheFollowersThatReplicasReach() {
        assertThat(transfersDuringAShortage()).containsExactly("n2");
    }

    @Test
    void aFollowerThatIsNotReadyDoesNotGetTheLeadership() {
        follower.setReady(false);

        assertThat(transfersDuringAShortage()).isEmpty();
    }

    @Test
    void aReplicaThatIsSilentEverywhereMovesNoLeader() {
        follower.getReplicasBuilder(0).clearAgeMillis();

        assertThat(transfersDuringAShortage()).isEmpty();
    }

    @Test
    void onlyTheLeaderTransfers() {
        consensus.becomeFollower("n3", 2);

        assertThat(transfersDuringAShortage()).isEmpty();
    }

    private List<String> transfersDuringAShortage() {
        ReplicaDirectory directory = new ReplicaDirectory(1, shortage -> {}, clock);
        clock.advance(Duration.ofMinutes(1));
        directory.tick();
        List<String> transfers = new ArrayList<>();
        PeerStatusSource peers = (id, timeout) -> CompletableFuture.completedFuture(follower.build());
        new ReplicaReachabilityMonitor(consensus, directory, peers, transfers::add, clock).tick();
        return transfers;
    }
}
