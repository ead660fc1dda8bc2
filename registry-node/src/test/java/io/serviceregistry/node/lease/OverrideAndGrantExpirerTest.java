package io.serviceregistry.node.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverrideAndGrantExpirerTest {
    private static final SetOverride HOST_DRAIN = new SetOverride(
            InstanceGroup.first("*", "", "10.0.0.7"),
            DeclaredInstanceStatus.DRAINING,
            "",
            "",
            0,
            List.of(),
            false,
            3_000,
            0);

    private final ManualReplicator log = new ManualReplicator();
    private final OverrideAndGrantExpirer expirer = new OverrideAndGrantExpirer();

    @Test
    void expiresAStatusOverrideOnTime() {
        override(1_500);
        expirer.beginTerm(1, log.views()::current);

        assertThat(expirer.dueCommands(log.views().current(), 1_400)).isEmpty();
        assertThat(expirer.dueCommands(log.views().current(), 2_399))
                .as("looks once a second")
                .isEmpty();
        assertThat(expirer.dueCommands(log.views().current(), 2_400)).isEqualTo(List.of(new EndDue(1)));

        log.apply(900, new EndDue(1));
        log.apply(1_800, new EndDue(1));
        assertThat(log.views().current().image().overrides()).isEmpty();
        assertThat(expirer.dueCommands(log.views().current(), 3_400)).isEmpty();
    }

    @Test
    void countsTheLifetimeOfAHostsOverrideFromWhenItsLastInstanceLeft() {
        Command register = Fixtures.register(Fixtures.atEndpoint("http://10.0.0.7:80", Fixtures.spec("pay/i-1")));
        log.apply(0, new RaiseFeatureLevel(1, FeatureLevel.NEWEST), register, HOST_DRAIN);
        expirer.beginTerm(1, log.views()::current);

        assertThat(isOverriddenAfterPolls(1, 10))
                .as("while the instance is registered")
                .isTrue();
        log.apply(10_000, Fixtures.deregister("pay/i-1", 0));
        assertThat(isOverriddenAfterPolls(11, 13)).as("during a reboot").isTrue();
        log.apply(13_000, register);
        assertThat(isOverriddenAfterPolls(14, 20))
                .as("after the instance has returned")
                .isTrue();
        log.apply(20_000, Fixtures.deregister("pay/i-1", 0));
        assertThat(isOverriddenAfterPolls(21, 23)).isTrue();
        assertThat(isOverriddenAfterPolls(24, 24)).isFalse();
    }

    @Test
    void countsItFromTheStartBeforeTheUpgradeIsFinalized() {
        SetOverride fixed = HOST_DRAIN.forLevel(FeatureLevel.VACANT_HOSTS - 1);

        assertThat(fixed.requiredLevel()).isLessThan(FeatureLevel.VACANT_HOSTS);
        assertThat(fixed.toOverride(500).expiresAtMillis()).isEqualTo(3_500);
    }

    /** Polls once in each of these seconds, and applies what is due. */
    private boolean isOverriddenAfterPolls(int fromSecond, int toSecond) {
        for (long now = fromSecond * 1_000L; now <= toSecond * 1_000L; now += 1_000) {
            log.apply(now, new Barrier());
            for (Command due : expirer.dueCommands(log.views().current(), now)) {
                log.apply(now, due);
            }
        }
        return !log.views().current().image().overrides().isEmpty();
    }

    @Test
    void ignoresAnOverrideWithoutExpiry() {
        override(0);
        expirer.beginTerm(1, log.views()::current);

        assertThat(expirer.dueCommands(log.views().current(), 1_000_000_000)).isEmpty();
    }

    @Test
    void expiresAWeightOverrideOnTime() {
        log.apply(
                0,
                new RaiseFeatureLevel(1, FeatureLevel.NEWEST),
                Fixtures.register("pay/i-1"),
                new SetWeightOverride(new WeightScope(Fixtures.service("pay"), "", ""), 5, "", "", 2_000));

        assertDueAfter(log.views().current(), 2_000);
    }

    @Test
    void expiresAGrantOnTime() {
        log.apply(0, new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
        SetGrant grant = new SetGrant("token:pay", List.of(AccessRule.EVERYTHING), "", 2_000L, "hash");
        log.apply(new LogEntry(1, 0, List.of(AuthFixtures.byOperator(grant))));

        assertDueAfter(log.views().current(), 2_000);
    }

    @Test
    void endsSelfPreservationOnTime() {
        StateMachineDriver registry = StateMachineDriver.started();
        registry.registerMany("pay", 6, 1_000, 0);
        registry.advance(1_000);
        registry.expireAll();

        assertDueAfter(new CatalogView(registry.image()), ClusterSettings.DEFAULT.maxPreservationMillis());
    }

    @Test
    void keepsRegistryTimeRunningWhileARestoreSuspendsLocks() {
        CatalogView restored = new CatalogView(BackupRestorer.of(StateImage.empty()));
        expirer.beginTerm(1, () -> restored);

        assertThat(expirer.dueCommands(restored, restored.image().timeMillis() + 1_000))
                .containsExactly(new EndDue(1));
    }

    private void assertDueAfter(CatalogView view, long millis) {
        long dueMillis = view.image().timeMillis() + millis;
        expirer.beginTerm(1, () -> view);

        assertThat(expirer.dueCommands(view, dueMillis - 1_000)).isEmpty();
        assertThat(expirer.dueCommands(view, dueMillis)).containsExactly(new EndDue(1));
    }

    private void override(long expiresAfterMillis) {
        log.apply(
                0,
                new SetOverride(
                        OverrideScope.of(InstanceKey.of("default", "pay", "i-1")),
                        DeclaredInstanceStatus.DOWN,
                        "why",
                        "who",
                        expiresAfterMillis));
    }
}
