package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReconnectPolicyTest {

    private static final String BALANCER = "registry:7400";

    private final ManualClock clock = new ManualClock();
    private final ReconnectPolicy policy = new ReconnectPolicy(clock);
    private final long startNanos = clock.monotonicNanos();
    private OptionalLong leaderlessSince = OptionalLong.of(startNanos);
    private boolean othersMayHaveQuorum = true;

    ReconnectPolicyTest() {
        policy.attach(Set.of("n1:7401"), Duration.ofSeconds(1), () -> leaderlessSince, () -> othersMayHaveQuorum);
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
    void aConnectionThatArrivesAfterLoadBalancersHaveNoticedTheOutageStaysOpen() {
        clock.advance(Duration.ofMillis(7_999));
        long earlyNanos = clock.monotonicNanos();
        clock.advance(Duration.ofMillis(1));
        long lateNanos = clock.monotonicNanos();
        clock.advance(Duration.ofSeconds(10));

        assertThat(policy.closesConnection(BALANCER, earlyNanos)).isTrue();
        assertThat(policy.closesConnection(BALANCER, lateNanos)).isFalse();
        assertThat(policy.closesStream(BALANCER)).isTrue();
    }

    @Test
    void noConnectionIsClosedLateInAnOutage() {
        clock.advance(Duration.ofMillis(29_999));
        assertCloses(BALANCER, true);

        clock.advance(Duration.ofMillis(1));
        assertThat(policy.closesConnection(BALANCER, startNanos)).isFalse();
        assertThat(policy.closesStream(BALANCER)).isTrue();
    }

    @Test
    void aNodeThatStaysBehindShedsEarlierStreamsAndTheConnectionsOfLoadBalancers() {
        assertThat(policy.shedsRenewals(startNanos)).isFalse();
        assertThat(policy.shedsConnection(BALANCER, startNanos)).isFalse();

        policy.shedding().tick("n2");
        policy.shedding().onResponse("n2", true);
        clock.advance(Duration.ofSeconds(5));
        policy.shedding().onResponse("n2", true);

        long sinceNanos = clock.monotonicNanos();
        long detectedNanos = sinceNanos + Duration.ofSeconds(5).toNanos();
        assertThat(policy.shedsRenewals(sinceNanos - 1)).isTrue();
        assertThat(policy.shedsRenewals(sinceNanos)).isFalse();
        assertThat(policy.shedsConnection(BALANCER, detectedNanos - 1)).isTrue();
        assertThat(policy.shedsConnection(BALANCER, detectedNanos)).isFalse();
        assertThat(policy.shedsConnection("n1:7401", startNanos)).isFalse();
    }

    private void assertCloses(String authority, boolean expected) {
        assertThat(policy.closesStream(authority)).isEqualTo(expected);
        assertThat(policy.closesConnection(authority, startNanos)).isEqualTo(expected);
    }
}
