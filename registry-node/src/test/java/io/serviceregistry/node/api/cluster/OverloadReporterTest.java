package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ClientShedding;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverloadReporterTest {
    private final ManualClock clock = new ManualClock();
    private final ClientBacklog backlog = new ClientBacklog(clock);
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final List<String> reports = new ArrayList<>();
    private final ClientShedding shedding = new ClientShedding(clock);
    private final OverloadReporter reporter = new OverloadReporter(
            backlog, shedding, consensus, () -> this.starting, id -> reports.add("suspend for " + id), id -> {
                reports.add("notify " + id);
                return this.response;
            });
    private CompletableFuture<Boolean> response = CompletableFuture.completedFuture(true);
    private boolean starting;

    OverloadReporterTest() {
        backlog.attach(List.of(pool::add), () -> starting);
    }

    @Test
    void aLeaderSuspendsExpiryForItselfUntilItHasCaughtUp() {
        consensus.becomeLeader(1);
        tick(ClientBacklog.TICK.multipliedBy(3));
        assertThat(reports).isEmpty();

        tick(Duration.ofSeconds(1));
        pool.remove().run();
        tick(Duration.ofSeconds(1));

        assertThat(reports).containsExactly("suspend for n1", "suspend for n1");
    }

    @Test
    void closedPortsSuspendExpiryAfterThreeSecondsUntilTheyOpen() {
        backlog.countClosedPorts(() -> starting);
        consensus.becomeLeader(1);
        starting = true;
        tickWithoutBacklog(5);
        assertThat(reports).isEmpty();

        tickWithoutBacklog(2);
        starting = false;
        tickWithoutBacklog(2);

        assertThat(reports).containsExactly("suspend for n1", "suspend for n1");
    }

    private void tickWithoutBacklog(int ticks) {
        for (int i = 0; i < ticks; i++) {
            tick(ClientBacklog.TICK);
            pool.remove().run();
        }
    }

    @Test
    void aFollowerKeepsReportingToWhicheverNodeLeads() {
        consensus.becomeFollower("n2", 1);
        tick(Duration.ofSeconds(2));
        consensus.becomeFollower(null, 2);
        tick(Duration.ofSeconds(2));
        consensus.becomeFollower("n3", 2);
        tick(ClientBacklog.TICK);

        assertThat(reports).containsExactly("notify n2", "notify n3");
    }

    @Test
    void aStartingFollowerReportsItsWaitingClientsButDoesNotShedThem() {
        starting = true;
        consensus.becomeFollower("n2", 1);
        tick(Duration.ofSeconds(10));

        assertThat(reports).containsOnly("notify n2");
        assertThat(shedding.sinceNanos()).isEmpty();
    }

    @Test
    void aFollowerShedsClientsFromFiveSecondsAfterItsFirstReportUntilTenSecondsAfterItsLastOne() {
        consensus.becomeFollower("n2", 1);
        tick(Duration.ofMillis(6_500));
        assertThat(reports).hasSize(10);
        assertThat(shedding.sinceNanos()).isEmpty();

        tick(ClientBacklog.TICK);
        long startNanos = clock.monotonicNanos();
        tick(Duration.ofMinutes(1));
        response = new CompletableFuture<>();
        tick(Duration.ofMillis(9_500));
        assertThat(shedding.sinceNanos()).hasValue(startNanos);

        tick(ClientBacklog.TICK);
        assertThat(shedding.sinceNanos()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2000, true", "4500, true", "5000, false"})
    void occasionalReportsCountIfTheyKeepExpirySuspended(long gapMillis, boolean sheds) {
        for (int i = 0; i < 4; i++) {
            shedding.tick("n2");
            shedding.onResponse("n2", true);
            clock.advance(Duration.ofMillis(gapMillis));
        }

        assertThat(shedding.sinceNanos().isPresent()).isEqualTo(sheds);
    }

    @Test
    void aFollowerKeepsItsClientsWhileNoMajorityKeepsUp() {
        consensus.becomeFollower("n2", 1);
        tick(Duration.ofSeconds(10));

        response = CompletableFuture.completedFuture(false);
        tick(ClientBacklog.TICK);
        assertThat(shedding.sinceNanos()).isEmpty();

        response = CompletableFuture.completedFuture(true);
        tick(Duration.ofSeconds(5));
        assertThat(shedding.sinceNanos()).isEmpty();
        tick(ClientBacklog.TICK);
        assertThat(shedding.sinceNanos()).isPresent();
    }

    @Test
    void aFollowerKeepsItsClientsOnceItsLeaderIsLostEvenIfResponsesStillArrive() {
        consensus.becomeFollower("n2", 1);
        tick(Duration.ofSeconds(10));
        response = new CompletableFuture<>();
        tick(Duration.ofSeconds(6));

        consensus.becomeFollower(null, 2);
        tick(ClientBacklog.TICK);
        response.complete(true);

        assertThat(shedding.sinceNanos()).isEmpty();
    }

    private void tick(Duration duration) {
        for (long i = duration.dividedBy(ClientBacklog.TICK); i > 0; i--) {
            clock.advance(ClientBacklog.TICK);
            reporter.tick();
        }
    }
}
