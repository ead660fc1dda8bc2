package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.metadata;
import static io.serviceregistry.node.testkit.Fixtures.override;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.service;
import static io.serviceregistry.node.testkit.Fixtures.spec;
import static io.serviceregistry.node.testkit.Fixtures.updateMetadata;
import static io.serviceregistry.node.testkit.Fixtures.updateStatus;
import static io.serviceregistry.node.testkit.Fixtures.updateWeight;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.WarmupSyntax;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.WeightState;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.lease.OverrideAndGrantExpirer;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class InstanceWeightHandlerTest {
    private static final String CANARY = "payments/c";
    private static final InstanceSpec SPEC = spec(CANARY).withWeight(100).withMetadata(metadata("version", "2"));
    private static final InstanceSpec WARMING = SPEC.withMetadata(metadata(WarmupSyntax.KEY, "60000"));

    private final StateMachineDriver registry = atLevel(FeatureLevel.WEIGHTS);

    @Test
    void theInstanceWinsThenTheLowestSelectorThenTheService() {
        registry.apply(register(SPEC));
        set("", "", 1);
        set("", "version=2", 20);
        set("", "version!=1", 30);
        set("", "version=3", 2);
        set("c", "", 40);

        assertThat(weight()).isEqualTo(40);
        set("c", "", SetWeightOverride.CLEAR);
        assertThat(weight()).isEqualTo(20);
        registry.apply(updateMetadata(CANARY, 0, "version", "1"));
        assertThat(weight()).isEqualTo(1);
        set("", "", SetWeightOverride.CLEAR);
        assertThat(instance().spec()).isEqualTo(SPEC.withMetadata(metadata("version", "1")));
    }

    @Test
    void survivesRestartsAndIsIndependentOfTheStatusOverride() {
        registry.apply(override(CANARY, DeclaredInstanceStatus.DRAINING));
        set("", "version=2", 5);
        registry.apply(register(SPEC));
        registry.apply(deregister(CANARY, 0));
        registry.restart();
        registry.apply(register(SPEC));

        assertThat(registry.status(CANARY)).isEqualTo(EffectiveStatus.DRAINING);
        registry.apply(new ClearOverride(OverrideScope.of(key(CANARY))));
        assertThat(weight()).isEqualTo(5);
    }

    @Test
    void aWriteDeclaresItsWeightEvenIfAnOverrideHasTheSame() {
        registry.apply(register(SPEC));
        set("c", "", 5);

        registry.apply(updateMetadata(CANARY, 0, "a", "c"));
        assertThat(instance().declaredSpec().weight()).isEqualTo(100);
        registry.apply(new UpdateInstance(key(CANARY), 0, 0, null, metadata("a", "b"), null, 5));
        assertThat(instance().declaredSpec().weight()).isEqualTo(5);
    }

    @Test
    void aRedeployedCanaryKeepsTheWeightThatItWasPromotedTo() {
        registry.apply(register(SPEC.withWeight(5)));
        set("c", "", 100);

        registry.apply(register(SPEC));
        set("c", "", SetWeightOverride.CLEAR);

        assertThat(weight()).isEqualTo(100);
    }

    @Test
    void theLeaderEndsAnExpiredOverride() {
        registry.apply(register(SPEC));
        registry.apply(new SetWeightOverride(scope("c", ""), 5, "", "", 2_000));
        OverrideAndGrantExpirer expirer = new OverrideAndGrantExpirer();
        expirer.beginTerm(registry.term(), () -> new CatalogView(registry.image()));

        registry.advance(2_000);
        expirer.dueCommands(new CatalogView(registry.image()), registry.timeMillis())
                .forEach(registry::apply);

        assertThat(weight()).isEqualTo(100);
        assertThat(registry.image().history().lastEntry().getValue().detail()).isEqualTo("weight override ended");
    }

    @Test
    void aRestoreKeepsTheRemainingTimes() {
        registry.apply(register(WARMING));
        registry.apply(new SetWeightOverride(scope("c", ""), 5, "", "", 2_000));

        StateImage restored = BackupRestorer.of(registry.image());

        assertThat(restored.weightOverrides().get(scope("c", "")).expiresAtMillis())
                .isEqualTo(restored.timeMillis() + 2_000);
        assertThat(new CatalogView(restored)
                        .find(key(CANARY))
                        .orElseThrow()
                        .instance()
                        .weighting())
                .isEqualTo(new WeightState(100, restored.timeMillis(), 60_000));
    }

    @Test
    void limitsOnlyNewOverrides() {
        ApplyContext context = new ApplyContext(1, 1, 0, 1, 0, ClusterSettings.DEFAULT, FeatureLevel.NEWEST);
        WeightOverrideTable table =
                new WeightOverrideTable(context, TreePMap.empty(), new QuotaDomain(context, QuotaImage.EMPTY));
        for (int i = 0; i < WeightOverrideTable.MAX_OVERRIDES; i++) {
            table.put(new WeightOverride(scope("i-" + i, ""), 5, "", "", 0));
        }
        for (int i = 0; i < WeightOverrideTable.MAX_SELECTORS_PER_SERVICE; i++) {
            set("", "version=" + i, 5);
        }

        var ofOtherService = new WeightOverride(new WeightScope(service("payments-2"), "", ""), 5, "", "", 0);
        assertThat(table.exceededLimit(new WeightOverride(scope("new", ""), 5, "", "", 0), FeatureLevel.QUOTAS))
                .isEqualTo(10_000);
        assertThat(table.exceededLimit(ofOtherService, FeatureLevel.QUOTAS)).isZero();
        assertThat(table.exceededLimit(ofOtherService, FeatureLevel.WEIGHTS)).isEqualTo(10_000);
        assertThat(set("", "new", 5)).isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_OVERRIDES, 16));
        assertThat(set("", "version=15", 6)).isEqualTo(CommandOutcome.DONE);
    }

    @Test
    void aWarmupStartsWhenTheInstanceBecomesReady() {
        registry.apply(register(WARMING.withStatus(DeclaredInstanceStatus.STARTING)));
        assertThat(instance().weighting()).isEqualTo(WeightState.NONE);

        assertThat(startsWarmup(updateStatus(CANARY, 0, DeclaredInstanceStatus.UP)))
                .isTrue();
        assertThat(startsWarmup(updateWeight(CANARY, 0, 7))).isFalse();
        assertThat(startsWarmup(new RegisterInstance(
                        WARMING,
                        RegisterInstance.Condition.PREVIOUS_LEASE,
                        instance().leaseId())))
                .isFalse();
        assertThat(startsWarmup(register(WARMING))).as("a new process").isTrue();
        registry.apply(override(CANARY, DeclaredInstanceStatus.DRAINING));
        assertThat(startsWarmup(new ClearOverride(OverrideScope.of(key(CANARY)))))
                .isTrue();
    }

    @Test
    void level10AcceptsAWarmupWithoutRecordingIt() {
        StateMachineDriver held = atLevel(FeatureLevel.WEIGHTS - 1);

        held.register(register(WARMING));

        assertThat(held.instance(CANARY).instance().weighting()).isEqualTo(WeightState.NONE);
        assertThat(held.apply(new SetWeightOverride(scope("c", ""), 5, "", "", 0)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 11));
    }

    private boolean startsWarmup(Command command) {
        registry.advance(1_000);
        registry.apply(command);
        assertThat(instance().weighting().warmupMillis()).isEqualTo(60_000);
        return instance().weighting().warmupStartedAtMillis() == registry.timeMillis();
    }

    private CommandOutcome set(String id, String selector, int weight) {
        return registry.apply(new SetWeightOverride(scope(id, selector), weight, "", "", 0));
    }

    private Instance instance() {
        return registry.instance(CANARY).instance();
    }

    private int weight() {
        return instance().spec().weight();
    }

    private static WeightScope scope(String id, String selector) {
        return new WeightScope(service("payments"), id, selector);
    }

    private static StateMachineDriver atLevel(int level) {
        StateMachineDriver driver = StateMachineDriver.startedAt(level);
        return driver;
    }
}
