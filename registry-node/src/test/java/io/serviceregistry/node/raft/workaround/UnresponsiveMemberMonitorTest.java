package io.serviceregistry.node.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Tests which members are disconnected as unresponsive, and how often. */
class UnresponsiveMemberMonitorTest {
    private static final RaftPeerId N2 = RaftPeerId.valueOf("n2");
    private static final Duration ROUND = Duration.ofMillis(900);

    private final ManualClock clock = new ManualClock();
    private final List<RaftPeerId> disconnected = new ArrayList<>();
    private final UnresponsiveMemberMonitor members =
            new UnresponsiveMemberMonitor(clock, Duration.ofSeconds(2), Duration.ofSeconds(1), disconnected::add);

    @Test
    void disconnectsAVoterThatMissesSeveralElectionRounds() {
        rounds(2);
        assertThat(disconnected).isEmpty();
        rounds(1);
        assertThat(disconnected).containsExactly(N2);
    }

    @Test
    void ignoresTimeoutsOfElectionsLongAgo() {
        for (int election = 0; election < 5; election++) {
            rounds(1);
            clock.advance(Duration.ofMinutes(1));
        }
        assertThat(disconnected).isEmpty();
    }

    @Test
    void aResponseResetsTheTimeout() {
        rounds(2);
        members.onVoteResponse(N2);
        rounds(2);
        assertThat(disconnected).isEmpty();
    }

    @Test
    void disconnectsAVoterWhoseRequestsKeepFailing() {
        members.onVoteFailure(N2, Status.FAILED_PRECONDITION);
        assertThat(disconnected).isEmpty();

        clock.advance(Duration.ofSeconds(10));
        members.onVoteRequest(N2);
        members.onVoteFailure(N2, Status.UNAVAILABLE);
        members.onVoteFailure(N2, Status.UNAVAILABLE);
        assertThat(disconnected).containsExactly(N2);
    }

    @Test
    void aResponseResetsTheFailures() {
        members.onVoteFailure(N2, Status.UNAVAILABLE);
        members.onVoteResponse(N2);
        clock.advance(Duration.ofSeconds(10));
        members.onVoteFailure(N2, Status.UNAVAILABLE);
        assertThat(disconnected).isEmpty();
    }

    @Test
    void disconnectsAnUnresponsiveFollowerEveryFiveSeconds() {
        for (int second = 1; second <= 16; second++) {
            clock.advance(Duration.ofSeconds(1));
            members.checkFollowers(1, List.of(unresponsiveFor(Duration.ofSeconds(second))));
        }
        assertThat(disconnected).hasSize(3);
    }

    @Test
    void keepsAResponsiveFollowerConnected() {
        for (int second = 1; second <= 60; second++) {
            clock.advance(Duration.ofSeconds(1));
            members.checkFollowers(1, List.of(unresponsiveFor(Duration.ofMillis(700))));
        }
        assertThat(disconnected).isEmpty();
    }

    @Test
    void aNewLeaderCountsOnlyTheSilenceSinceItsElection() {
        members.checkFollowers(1, List.of());
        clock.advance(Duration.ofMinutes(1));

        members.checkFollowers(2, List.of(unresponsiveFor(Duration.ofSeconds(7))));

        assertThat(disconnected).isEmpty();
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            members.onVoteRequest(N2);
            clock.advance(ROUND);
            members.onVoteTimeout(N2);
        }
    }

    private static ServerRpcProto unresponsiveFor(Duration time) {
        return ServerRpcProto.newBuilder()
                .setId(RaftPeer.newBuilder().setId(N2).build().getRaftPeerProto())
                .setLastRpcElapsedTimeMs(time.toMillis())
                .build();
    }
}
