package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the TTL check timers of one node, tick by tick. The fixture's own timers never fire, because its clock does not advance. */
class TtlTimersTest {
    private final Agent agent = new Agent();
    private final ManualClock clock = new ManualClock();
    private final TtlTimers timers = new TtlTimers(agent.node.useCases.registrations(), agent.node.consensus, clock);

    TtlTimersTest() throws Exception {
        agent.register("'Name':'web','Checks':[{'TTL':'1h'},{'CheckID':'job','TTL':'10s','Status':'passing'}]");
        timers.tick(catalog());
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void onlyItsOwnHeartbeatsKeepACheckAlive() {
        assertThat(after(9, catalog())).isEqualTo(CheckStatus.PASSING);
        agent.put("agent/check/pass/job");
        timers.tick(catalog());
        assertThat(after(9, catalog())).isEqualTo(CheckStatus.PASSING);

        agent.put("agent/check/pass/service:web:1");
        assertThat(after(2, catalog())).isEqualTo(CheckStatus.CRITICAL);

        agent.put("agent/check/pass/job");
        assertThat(after(1, catalog())).isEqualTo(CheckStatus.PASSING);
    }

    @Test
    void aNodeThatHasMissedAHeartbeatExpiresNothing() {
        Catalog stale = catalog();
        agent.put("agent/check/pass/job");
        assertThat(after(11, stale)).isEqualTo(CheckStatus.PASSING);
    }

    private CheckStatus after(int seconds, Catalog seen) {
        clock.advance(Duration.ofSeconds(seconds));
        timers.tick(seen);
        return agent.spec("web").findCheck("ttl-2").orElseThrow().status();
    }

    private Catalog catalog() {
        return Catalog.of("default", agent.node.log.views().current());
    }
}
