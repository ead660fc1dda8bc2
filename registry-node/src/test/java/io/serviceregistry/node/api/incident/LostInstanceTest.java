package io.serviceregistry.node.api.incident;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostInstanceTest {
    private final OutageFixture outage = new OutageFixture();
    private final StateMachineDriver registry = outage.registry;

    @ParameterizedTest
    @ValueSource(longs = {0, 2_000, InstanceSpec.NEVER_REMOVE})
    void anExpiryIsOneLossForAnHourWithAnyRemovalDelay(long removeAfterMillis) {
        outage.register("pay/p1", "c", 1_000, removeAfterMillis);
        long expiresAtMillis = registry.timeMillis() + 1_000;
        outage.runSeconds(5);
        registry.changeLeader();
        registry.restart();

        assertThat(lost())
                .singleElement()
                .returns("c", LostInstance::zone)
                .returns("http://p1:80", LostInstance::endpoint)
                .returns(expiresAtMillis, LostInstance::wallMillis)
                .returns(true, LostInstance::leaseExpired)
                .returns(removeAfterMillis != InstanceSpec.NEVER_REMOVE, LostInstance::removed);
        assertThat(registry.image().history().values())
                .filteredOn(change -> change.trace().leaseExpired())
                .hasSize(1);
        assertThat(LostInstance.listIn(outage.view(), expiresAtMillis + LostInstance.WINDOW.toMillis()))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"pay/replacement", "other/unrelated"})
    void aRemovalByACriticalCheckIsALossUnlessReplaced(String newcomer) {
        var check = Fixtures.probed("ready", CheckStatus.CRITICAL, Fixtures.probe("/"), 10_000);
        var lease = registry.register(
                Fixtures.register(Fixtures.inZone("c", Fixtures.spec("pay/p1").withChecks(List.of(check)))));
        registry.advance(5_000);
        outage.registerLive(newcomer, "c");
        registry.advance(5_000);
        registry.apply(new RemoveCritical(registry.term(), List.of(lease.id())));

        assertThat(lost()).hasSize(newcomer.startsWith("pay") ? 0 : 1).noneMatch(LostInstance::leaseExpired);
    }

    @Test
    void deregisteredAndDrainedInstancesAreNotLost() {
        List.of("a/gone", "b/drained", "c/draining").forEach(path -> outage.register(path, "c", 1_000, 1_000));
        registry.apply(Fixtures.deregister("a/gone", 0));
        registry.apply(Fixtures.override("b/drained", DeclaredInstanceStatus.DRAINING));
        registry.apply(Fixtures.updateStatus("c/draining", 0, DeclaredInstanceStatus.DRAINING));
        outage.runSeconds(3);

        assertThat(lost()).isEmpty();
    }

    @Test
    void aReturnEndsOnlyTheLossOfThatInstance() {
        var late = outage.register("pay/late", "c", 1_000, 60_000);
        outage.register("pay/restarted", "c", 1_000, 0);
        outage.register("pay/dead", "c", 1_000, 0);
        outage.runSeconds(2);
        registry.renew(late);
        registry.apply(Fixtures.deregister("pay/late", 0));
        outage.registerLive("pay/restarted", "c");

        assertThat(lost()).extracting(LostInstance::key).containsExactly(Fixtures.key("pay/dead"));
    }

    @Test
    void aReplacementCountsOnceAndBeforeTheExpiryOnlyInTheSameZone() {
        for (int i = 0; i < 3; i++) {
            outage.register("pay/p" + i, "c", 10_000, 0);
            outage.runSeconds(1);
        }
        outage.runSeconds(5);
        outage.registerLive("pay/same-zone", "c");
        outage.registerLive("pay/other-zone", "a");
        outage.runSeconds(11);
        assertThat(lost()).hasSize(2);

        outage.registerLive("pay/later", "a");
        assertThat(lost()).hasSize(1);
    }

    @Test
    void anInstanceOfTheSameDeploymentIsNoReplacement() {
        outage.register("pay/dead", "c", 8_000, 0);
        outage.runSeconds(1);
        outage.registerLive("pay/sibling", "c");
        outage.runSeconds(9);

        assertThat(lost()).extracting(LostInstance::key).containsExactly(Fixtures.key("pay/dead"));
    }

    @Test
    void aRollingDeploymentDoesNotHideALoss() {
        outage.registerLive("pay/old", "a");
        outage.register("pay/dead", "c", 1_000, 0);
        outage.runSeconds(2);
        outage.registerLive("pay/new", "a");
        registry.apply(Fixtures.deregister("pay/old", 0));

        assertThat(lost()).hasSize(1);
    }

    @Test
    void aLaterScaleDownDoesNotReopenAReplacedLoss() {
        outage.register("pay/dead", "c", 1_000, 0);
        outage.runSeconds(2);
        outage.registerLive("pay/new", "a");
        registry.advance(301_000);
        registry.apply(Fixtures.deregister("pay/new", 0));

        assertThat(lost()).isEmpty();
    }

    @Test
    void crashesWithinOneTtlLeaveNoLossOnceAnInstanceStays() {
        for (int i = 0; i < 3; i++) {
            var lease = outage.register("pay/p" + i, "c", 15_000, 0);
            outage.runSeconds(5);
            registry.renew(lease);
            outage.runSeconds(1);
        }
        outage.registerLive("pay/stable", "c");
        outage.runSeconds(15);

        assertThat(lost()).isEmpty();
    }

    @Test
    void aCrashLoopIsOneLoss() {
        for (int i = 0; i < 4; i++) {
            outage.register("pay/p" + i, "c", 1_000, 0);
            outage.runSeconds(2);
        }
        assertThat(lost()).hasSize(1);
    }

    @Test
    void aLowerFeatureLevelRecordsNoTrace() {
        StateMachineDriver old = StateMachineDriver.startedAt(FeatureLevel.INSTANCE_TRACES - 1);
        old.register("pay/p1");

        assertThat(old.image().history().values())
                .extracting(ChangeHistoryRecord::trace)
                .containsExactly(InstanceTrace.NONE);
    }

    private List<LostInstance> lost() {
        return LostInstance.listIn(outage.view(), registry.timeMillis());
    }
}
