package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.net.limits.ReconnectPolicy.Action;
import io.serviceregistry.node.net.limits.ReconnectPolicy.BalancerState;
import io.serviceregistry.node.net.limits.ReconnectPolicy.Event;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReconnectPolicyTest {

    private static final String BALANCER = "registry:7400";

    private final ManualClock clock = new ManualClock();
    private final ReconnectPolicy policy = new ReconnectPolicy(clock);
    private final long startNanos = clock.monotonicNanos();
    private final AtomicInteger closed = new AtomicInteger();
    private OptionalLong leaderlessSince = OptionalLong.of(startNanos);
    private boolean othersMayHaveQuorum = true;
    private BalancerState balancer = BalancerState.MAY_SERVE;

    ReconnectPolicyTest() {
        policy.attach(
                Set.of("n1:7401"),
                Duration.ofSeconds(1),
                () -> leaderlessSince,
                () -> othersMayHaveQuorum,
                () -> othersMayHaveQuorum = true,
                () -> balancer);
    }

    @Test
    void clientsReconnectOnlyBetweenTheTimeOfAnElectionAndTheReturnOfALeader() {
        clock.advance(Duration.ofMillis(2_999));
        assertCloses(BALANCER, false);

        clock.advance(Duration.ofMillis(1));
        assertCloses(BALANCER, true);

        leaderlessSince = OptionalLong.empty();
        assertCloses(BALANCER, false);
    }

    @Test
    void noClientReconnectsIfNoOtherNodeCanHaveALeader() {
        othersMayHaveQuorum = false;
        clock.advance(Duration.ofSeconds(5));

        assertCloses(BALANCER, false);
    }

    @Test
    void aClientThatDialsTheNodeItselfKeepsItsConnection() {
        clock.advance(Duration.ofSeconds(5));

        assertCloses("n1:7401", false);
    }

    @Test
    void aConnectionThatArrivesAfterLoadBalancersHaveNoticedTheOutageSurvivesFailures() {
        clock.advance(Duration.ofMillis(7_999));
        long earlyNanos = clock.monotonicNanos();
        clock.advance(Duration.ofMillis(1));
        long lateNanos = clock.monotonicNanos();
        clock.advance(Duration.ofSeconds(10));

        assertThat(policy.decide(Event.FAILED_REQUEST, BALANCER, earlyNanos)).isEqualTo(Action.CLOSE);
        assertThat(policy.decide(Event.FAILED_REQUEST, BALANCER, lateNanos)).isEqualTo(Action.KEEP);
        assertThat(policy.decide(Event.FAILED_STREAM_RENEWAL, BALANCER, startNanos))
                .isEqualTo(Action.CLOSE);
    }

    @Test
    void aFailureClosesAnOldConnectionHoweverLateInTheOutage() {
        clock.advance(Duration.ofHours(1));

        assertCloses(BALANCER, true);
    }

    @Test
    void connectionsWithoutFailuresAreClosedOnceAndGraduallyAfterLoadBalancersHaveNoticed() {
        IntStream.range(0, 30).forEach(i -> connect(BALANCER));

        tick(7);
        assertThat(closed).hasValue(0);
        tick(1);
        assertThat(closed).hasValue(10);
        tick(2);
        assertThat(closed).hasValue(30);
        tick(60);
        assertThat(closed).hasValue(30);
    }

    @Test
    void waitsEndAfterTheirConnectionHasStoppedAcceptingRequests() {
        ReconnectSignal signal = connect(BALANCER);
        CompletableFuture<Void> wait = new CompletableFuture<>();
        CompletableFuture<Integer> closedBefore = wait.thenApply(ended -> closed.get());
        signal.completeWhenRaised(wait);

        tick(10);
        CompletableFuture<Void> late = new CompletableFuture<>();
        signal.completeWhenRaised(late);

        assertThat(closedBefore).isCompletedWithValue(1);
        assertThat(late).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"9,9", "20,20", "600,30"})
    void aClientThatComesBackIsSentAwayAgainAfterAGrowingStay(int openedSeconds, int staySeconds) {
        tick(openedSeconds);
        connect(BALANCER);

        tick(staySeconds - 1);
        assertThat(closed).hasValue(0);
        tick(3);
        assertThat(closed).hasValue(1);
    }

    @Test
    void waitsContinueWithALeaderAndWithoutAnyQuorum() {
        ReconnectSignal signal = connect(BALANCER);

        othersMayHaveQuorum = false;
        tick(60);
        othersMayHaveQuorum = true;
        leaderlessSince = OptionalLong.empty();
        tick(60);

        assertThat(signal.isRaised()).isFalse();
    }

    @Test
    void clientsStayUntilTheLoadBalancerLeadsToAReadyNode() {
        ReconnectSignal signal = connect(BALANCER);

        balancer = BalancerState.REJECTS;
        tick(60);
        assertThat(signal.isRaised()).isFalse();
        assertThat(policy.decide(Event.FAILED_REQUEST, BALANCER, startNanos)).isEqualTo(Action.KEEP);

        balancer = BalancerState.MAY_SERVE;
        tick(3);
        assertThat(signal.isRaised()).isTrue();
    }

    @Test
    void aReadyNodeShowsAQuorumOnlyAfterAllNodesHaveNoticedTheOutage() {
        ReconnectSignal signal = connect(BALANCER);
        othersMayHaveQuorum = false;
        balancer = BalancerState.SERVES;

        tick(7);
        assertThat(othersMayHaveQuorum).isFalse();

        tick(3);
        assertThat(signal.isRaised()).isTrue();
    }

    @Test
    void untilTheLoadBalancerIsProbedOnlyFailuresCloseConnections() {
        ReconnectSignal signal = connect(BALANCER);

        balancer = BalancerState.UNKNOWN;
        tick(11);

        assertThat(signal.isRaised()).isFalse();
        assertCloses(BALANCER, true);
    }

    @Test
    void directAndClosedConnectionsAreNotSentAway() {
        connect("n1:7401");
        policy.untrack(connect(BALANCER));

        tick(60);

        assertThat(closed).hasValue(0);
    }

    @Test
    void aNodeThatStaysBehindShedsEarlierStreamsAndTheConnectionsOfLoadBalancers() {
        assertThat(policy.decide(Event.RENEWAL, "n1:7401", startNanos)).isEqualTo(Action.KEEP);
        assertThat(policy.decide(Event.REQUEST, BALANCER, startNanos)).isEqualTo(Action.KEEP);

        policy.shedding().tick("n2");
        policy.shedding().onResponse("n2", true);
        clock.advance(Duration.ofSeconds(5));
        policy.shedding().onResponse("n2", true);

        long sinceNanos = clock.monotonicNanos();
        long detectedNanos = sinceNanos + Duration.ofSeconds(5).toNanos();
        assertThat(policy.decide(Event.RENEWAL, "n1:7401", sinceNanos - 1)).isEqualTo(Action.FAIL_AND_CLOSE);
        assertThat(policy.decide(Event.RENEWAL, "n1:7401", sinceNanos)).isEqualTo(Action.KEEP);
        assertThat(policy.decide(Event.REQUEST, BALANCER, detectedNanos - 1)).isEqualTo(Action.CLOSE);
        assertThat(policy.decide(Event.REQUEST, BALANCER, detectedNanos)).isEqualTo(Action.KEEP);
        assertThat(policy.decide(Event.REQUEST, "n1:7401", startNanos)).isEqualTo(Action.KEEP);
    }

    @Test
    void aStoppingNodeSendsClientsAwayGraduallyAndWaitsUntilTheirConnectionsHaveClosed() {
        leaderlessSince = OptionalLong.empty();
        connect("n1:7401");
        List<ReconnectSignal> signals = List.of(connect(BALANCER), connect(BALANCER), connect(BALANCER));

        for (int expected : List.of(1, 2, 3, 3)) {
            assertThat(policy.sendAwayBeforeStop()).isTrue();
            assertThat(closed).hasValue(expected);
        }

        assertThat(signals).allMatch(signal -> signal.isRaisedBy(ReconnectSignal.Cause.STOPPING));
        signals.forEach(policy::untrack);
        assertThat(policy.sendAwayBeforeStop()).isFalse();
    }

    private ReconnectSignal connect(String authority) {
        return policy.track(authority, clock.monotonicNanos(), Runnable::run, closed::incrementAndGet);
    }

    private void tick(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            policy.tick();
        }
    }

    private void assertCloses(String authority, boolean expected) {
        assertThat(policy.decide(Event.FAILED_STREAM_RENEWAL, authority, startNanos))
                .isEqualTo(expected ? Action.CLOSE : Action.KEEP);
        assertThat(policy.decide(Event.FAILED_REQUEST, authority, startNanos))
                .isEqualTo(expected ? Action.CLOSE : Action.KEEP);
    }
}
