package io.serviceregistry.node.protocol.consul.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.protocol.consul.ConsulApiFixture;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the TTL check timers of one node, tick by tick. The fixture's own timers never fire, because its clock does not advance. */
class TtlCheckTimersTest {
    private static final String WEB =
            "'Name':'web','Checks':[{'TTL':'1h'},{'CheckID':'job','TTL':'10s','Status':'passing'}]";

    private final ConsulApiFixture agent = new ConsulApiFixture(FeatureLevel.KEPT_LEASES - 1);
    private final ManualClock clock = new ManualClock();
    private long registryMillis;
    private final TtlCheckTimers timers = new TtlCheckTimers(
            TtlCheckTimers.Group.LONG,
            agent.node.useCases.registrations(),
            agent.node.consensus,
            clock,
            () -> registryMillis);

    TtlCheckTimersTest() throws Exception {
        agent.register(WEB);
        timers.tick(catalog());
    }

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void onlyItsOwnHeartbeatsKeepACheckPassing() {
        assertThat(statusAfter(9, catalog())).isEqualTo(CheckStatus.PASSING);
        agent.put("agent/check/pass/job");
        timers.tick(catalog());
        assertThat(statusAfter(9, catalog())).isEqualTo(CheckStatus.PASSING);

        agent.put("agent/check/pass/service:web:1");
        assertThat(statusAfter(2, catalog())).isEqualTo(CheckStatus.CRITICAL);

        agent.put("agent/check/pass/job");
        assertThat(statusAfter(1, catalog())).isEqualTo(CheckStatus.PASSING);
    }

    @Test
    void aRepeatedRegistrationRestartsTheTimer() {
        assertThat(statusAfter(9, catalog())).isEqualTo(CheckStatus.PASSING);
        agent.register(WEB);
        timers.tick(catalog());

        assertThat(statusAfter(9, catalog())).isEqualTo(CheckStatus.PASSING);
        assertThat(statusAfter(2, catalog())).isEqualTo(CheckStatus.CRITICAL);
    }

    /** A node below level 14 counts the heartbeats of each registration from 0, so the count can be the same at every tick. */
    @Test
    void aNewLeaseRestartsTheTimerWhileOlderNodesMayCountHeartbeats() {
        assertThat(catalog().view().featureLevel()).isLessThan(FeatureLevel.KEPT_LEASES);
        InstanceSpec registered = agent.spec("web");
        InstanceSpec.Builder afterOneHeartbeat = registered.toBuilder()
                .origin(new ProtocolSpecificData(
                        registered.origin().protocol(),
                        registered
                                .origin()
                                .document()
                                .replace("\"ttlMillis\":10000", "\"ttlMillis\":10000,\"beats\":1")));

        for (int round = 0; round < 3; round++) {
            agent.node.applyAsOperator(new RegisterInstance(afterOneHeartbeat.build(), Condition.NONE, 0, 0));
            timers.tick(catalog());
            assertThat(statusAfter(6, catalog())).isEqualTo(CheckStatus.PASSING);
        }
        assertThat(statusAfter(5, catalog())).isEqualTo(CheckStatus.CRITICAL);
    }

    @Test
    void registeringAnotherCheckRestartsNoTimer() {
        agent.node.applyAsOperator(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
        assertThat(statusAfter(9, catalog())).isEqualTo(CheckStatus.PASSING);
        agent.put("agent/check/register {'Name':'disk','ServiceID':'web','TTL':'1h'}");
        timers.tick(catalog());
        agent.put("agent/check/register {'ID':'service:web:1','Name':'lease','ServiceID':'web','TTL':'2h'}");
        timers.tick(catalog());

        assertThat(statusAfter(2, catalog())).isEqualTo(CheckStatus.CRITICAL);
    }

    @Test
    void aRepeatedRegistrationRestartsTheTimerOfANodeCheck() throws Exception {
        String load = "agent/check/register {'Name':'load','TTL':'10s','Status':'warning'}";
        agent.put("agent/check/register {'Name':'disk','TTL':'1h','Status':'passing'}");
        agent.put(load);
        timers.tick(catalog());
        advance(9, catalog());
        agent.put(load);
        timers.tick(catalog());

        advance(9, catalog());
        assertThat(agent.findValues("CheckID", "health/state/warning")).containsExactly("load");
        advance(2, catalog());
        assertThat(agent.findValues("CheckID", "health/state/critical")).contains("load");
    }

    @Test
    void aCheckDoesNotExpireWhileRegistryTimeIsStopped() {
        clock.advance(Duration.ofMinutes(1));

        assertThat(statusAfter(8, catalog())).isEqualTo(CheckStatus.PASSING);
        assertThat(statusAfter(2, catalog())).isEqualTo(CheckStatus.CRITICAL);
    }

    @Test
    void aLaggingNodeDoesNotExpireARenewedCheck() {
        ConsulCatalog stale = catalog();
        agent.put("agent/check/pass/job");
        assertThat(statusAfter(11, stale)).isEqualTo(CheckStatus.PASSING);
    }

    @Test
    void aTtlBelowOneSecondExpiresAtItsDeadline() {
        agent.register("'Name':'fast','Check':{'TTL':'100ms','Status':'passing'}");
        TtlCheckTimers precise = new TtlCheckTimers(
                TtlCheckTimers.Group.SHORT,
                agent.node.useCases.registrations(),
                agent.node.consensus,
                clock,
                () -> registryMillis);
        precise.tick(catalog());
        Duration left = Duration.ofNanos(precise.nanosToNextExpiry(Long.MAX_VALUE));
        assertThat(left).hasMillis(101);
        clock.advance(left);
        precise.tick(catalog());
        assertThat(agent.spec("fast").checks().get(0).status()).isEqualTo(CheckStatus.CRITICAL);
        assertThat(precise.nanosToNextExpiry(7)).isEqualTo(7);
    }

    private void advance(int seconds, ConsulCatalog view) {
        clock.advance(Duration.ofSeconds(seconds));
        registryMillis += seconds * 1_000L;
        timers.tick(view);
    }

    private CheckStatus statusAfter(int seconds, ConsulCatalog view) {
        advance(seconds, view);
        return agent.spec("web").findCheck("ttl-2").orElseThrow().status();
    }

    private ConsulCatalog catalog() {
        return ConsulCatalog.of("default", agent.node.log.views().current());
    }
}
