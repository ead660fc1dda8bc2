package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class OverloadReporterTest {
    private final ManualClock clock = new ManualClock();
    private final ClientBacklog backlog = new ClientBacklog(clock);
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final List<String> reports = new ArrayList<>();
    private final OverloadReporter reporter = new OverloadReporter(
            backlog,
            consensus,
            () -> this.starting,
            id -> reports.add("suspend for " + id),
            id -> reports.add("notify " + id));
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
    void aStartingNodeReportsOnlyIfItLeads() {
        starting = true;
        consensus.becomeFollower("n2", 1);
        tick(Duration.ofSeconds(10));
        consensus.becomeLeader(2);
        tick(ClientBacklog.TICK);

        assertThat(reports).containsExactly("suspend for n1");
    }

    private void tick(Duration duration) {
        for (long i = duration.dividedBy(ClientBacklog.TICK); i > 0; i--) {
            clock.advance(ClientBacklog.TICK);
            reporter.tick();
        }
    }
}
