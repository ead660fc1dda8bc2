package io.serviceregistry.client.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.RenewalStatus;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.client.internal.lease.LeaseRenewer;
import io.serviceregistry.client.internal.lease.RenewalStreams;
import io.serviceregistry.client.testkit.FakeRenewalStreams;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.RecordingRenewalListener;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class RenewedSessionTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ManualScheduler scheduler = new ManualScheduler();
    private final List<Long> requests = new ArrayList<>();
    private final AtomicInteger losses = new AtomicInteger();
    private final AtomicInteger closes = new AtomicInteger();
    private final LeaseRenewer renewer = new LeaseRenewer(
            scheduler,
            new RenewalStreams() {
                @Override
                public void send(String node, long correlationId, List<Long> leaseIds) {
                    requests.add(correlationId);
                }

                @Override
                public void reset(String node) {}
            },
            () -> List.of("n1"),
            () -> 0);
    private long pausedNanos;

    /** A clock that can jump ahead of the timers, as after a pause of the process. */
    private final SerialScheduler pausable = new SerialScheduler() {
        @Override
        public long nowNanos() {
            return scheduler.nowNanos() + pausedNanos;
        }

        @Override
        public void execute(Runnable task) {
            scheduler.execute(task);
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            scheduler.schedule(delayNanos, task);
        }
    };

    private final RenewedSession session = open();

    @Test
    void isLostAtFourFifthsOfTheTtlAfterTheLastAcknowledgedRenewalWasSent() {
        scheduler.advance(Duration.ofMillis(3_400)); // the first renewal is sent after a third of the TTL
        scheduler.advance(Duration.ofSeconds(3));
        acknowledgeFirstRenewal(Map.of());
        scheduler.advance(Duration.ofMillis(4_800));
        assertThat(losses).hasValue(0);
        scheduler.advance(Duration.ofMillis(200));
        assertThat(losses).hasValue(1);
        assertThat(session.remainingTtl()).isBetween(Duration.ofMillis(1_800), Duration.ofSeconds(2));
        assertThat(closes).as("the holder may use the rest of the TTL").hasValue(0);
        assertThat(renewer.size()).isZero();
    }

    @Test
    void isNotOpenAfterAPauseEvenIfNoTimerHasRun() {
        pausedNanos = Duration.ofSeconds(8).toNanos();
        assertThat(session.isOpen()).isFalse();
        assertThat(losses).hasValue(1);
    }

    @Test
    void lateAcknowledgementDoesNotReviveIt() {
        scheduler.advance(Duration.ofSeconds(4));
        pausedNanos = Duration.ofSeconds(4).toNanos();
        acknowledgeFirstRenewal(Map.of());
        assertThat(session.isOpen()).isFalse();
    }

    @Test
    void hasNoTimeLeftIfTheRegistryHasEndedIt() {
        scheduler.advance(Duration.ofSeconds(4));
        acknowledgeFirstRenewal(Map.of(7L, RenewalStatus.UNKNOWN));
        session.onLoss(losses::incrementAndGet);
        assertThat(losses).hasValue(2);
        assertThat(session.remainingTtl()).isZero();
    }

    @Test
    void closingIsNoLoss() {
        session.close();
        session.close();
        scheduler.advance(TTL);
        assertThat(closes).hasValue(1);
        assertThat(losses).hasValue(0);
        assertThat(requests).isEmpty();
    }

    @Test
    void survivesRenewalsOfFourSecondsAndThenAHungNode() {
        Duration ttl = Duration.ofSeconds(15);
        List<String> ring = List.of("a", "b", "c");
        FakeRenewalStreams nodes = new FakeRenewalStreams(scheduler);
        ring.forEach(node -> nodes.delay(node, Duration.ofSeconds(4)));
        LeaseRenewer slow = new LeaseRenewer(scheduler, nodes, () -> ring, () -> 0);
        nodes.deliverTo(slow);
        var environment = new RenewedSession.Environment(scheduler, slow, Runnable::run, ttl);
        var held = new RenewedSession(8, ttl, scheduler.nowNanos(), environment, CompletableFuture::new);
        scheduler.advance(Duration.ofSeconds(4)); // the response to OpenSession is as slow
        held.start(ClusterIdentity.UNKNOWN);

        scheduler.advance(Duration.ofMinutes(1));
        nodes.behavior("a", FakeRenewalStreams.Behavior.HANGS);
        scheduler.advance(Duration.ofMinutes(1));

        assertThat(held.isOpen()).isTrue();
    }

    @Test
    void keepsAStreamToTheNextNodeFromTheFirstRenewalUntilTheLastSessionEnds() {
        FakeRenewalStreams nodes = new FakeRenewalStreams(scheduler);
        LeaseRenewer shared = new LeaseRenewer(scheduler, nodes, () -> List.of("a", "b", "c"), () -> 0);
        nodes.deliverTo(shared);
        shared.startRenewing(
                1,
                ClusterIdentity.UNKNOWN,
                TTL.toNanos(),
                scheduler.nowNanos(),
                new RecordingRenewalListener(scheduler));
        scheduler.advance(TTL);
        var environment = new RenewedSession.Environment(scheduler, shared, Runnable::run, TTL);
        var first = new RenewedSession(2, TTL, scheduler.nowNanos(), environment, CompletableFuture::new);
        var second = new RenewedSession(3, TTL, scheduler.nowNanos(), environment, CompletableFuture::new);
        first.start(ClusterIdentity.UNKNOWN);
        second.start(ClusterIdentity.UNKNOWN);
        scheduler.advance(TTL.dividedBy(4));
        assertThat(nodes.idleStreams()).isEmpty();

        scheduler.advance(TTL);
        assertThat(nodes.idleStreams()).containsExactly("b");

        nodes.behavior("a", FakeRenewalStreams.Behavior.HANGS);
        scheduler.advance(TTL);
        assertThat(nodes.idleStreams()).containsExactly("c");

        var unused = first.closeAsync();
        scheduler.drain();
        assertThat(nodes.idleStreams()).containsExactly("c");

        unused = second.closeAsync();
        scheduler.drain();
        assertThat(nodes.idleStreams()).isEmpty();
    }

    @Test
    void aDenialAlsoResetsTheIdleStreamBecauseItMayHaveTheSameToken() {
        FakeRenewalStreams nodes = new FakeRenewalStreams(scheduler);
        LeaseRenewer denied = new LeaseRenewer(scheduler, nodes, () -> List.of("a", "b", "c"), () -> 0);
        nodes.deliverTo(denied);
        var environment = new RenewedSession.Environment(scheduler, denied, Runnable::run, TTL);
        var held = new RenewedSession(2, TTL, scheduler.nowNanos(), environment, CompletableFuture::new);
        held.start(ClusterIdentity.UNKNOWN);
        scheduler.advance(TTL);

        nodes.outcomes(leaseId -> nodes.resets().isEmpty() ? RenewalStatus.DENIED : RenewalStatus.RENEWED);
        scheduler.advance(TTL);

        assertThat(nodes.resets()).containsExactly("a", "b");
        assertThat(held.isOpen()).isTrue();
    }

    @Test
    void opensTheIdleStreamAtMostOncePerSecond() {
        Duration ttl = Duration.ofSeconds(1);
        FakeRenewalStreams nodes = new FakeRenewalStreams(scheduler);
        LeaseRenewer frequent = new LeaseRenewer(scheduler, nodes, () -> List.of("a", "b", "c"), () -> 0);
        nodes.deliverTo(frequent);
        var environment = new RenewedSession.Environment(scheduler, frequent, Runnable::run, ttl);
        new RenewedSession(2, ttl, scheduler.nowNanos(), environment, CompletableFuture::new)
                .start(ClusterIdentity.UNKNOWN);

        scheduler.advance(Duration.ofSeconds(10));

        assertThat(nodes.sent()).hasSizeGreaterThan(25);
        assertThat(nodes.idleOpenings()).isBetween(7, 10);
    }

    private RenewedSession open() {
        RenewedSession opened = new RenewedSession(
                7,
                TTL,
                scheduler.nowNanos(),
                new RenewedSession.Environment(pausable, renewer, Runnable::run, TTL),
                () -> CompletableFuture.completedFuture(closes.incrementAndGet()));
        opened.onLoss(losses::incrementAndGet);
        opened.start(ClusterIdentity.UNKNOWN);
        return opened;
    }

    private void acknowledgeFirstRenewal(Map<Long, RenewalStatus> exceptions) {
        renewer.onResponse("n1", requests.get(0), ClusterIdentity.UNKNOWN, exceptions);
    }
}
