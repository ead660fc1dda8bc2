package io.serviceregistry.node.core.catalog.state;

import static io.serviceregistry.node.core.catalog.DeclaredInstanceStatus.DOWN;
import static io.serviceregistry.node.core.catalog.DeclaredInstanceStatus.DRAINING;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.OverrideEtag;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.WeightOverride.Share;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.testkit.TrafficSamples;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConditionalOverrideTest {
    private static final OverrideScope ZONE = Fixtures.zone("a");
    private static final WeightScope CANARY = new WeightScope(Fixtures.service("pay"), "", "version=2");
    private static final CommandOutcome CHANGED =
            new CommandOutcome.Rejected(RejectionReason.CONDITION_FAILED, RejectionReason.STALE_ETAG);

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.NEWEST);

    @Test
    void anEditDoesNotUndoARollback() {
        assertDone(share(5_000, "canary").withIfEtag(OverrideEtag.ABSENT));
        long shown = etagOfShare();
        assertDone(share(0, "canary"));

        assertThat(registry.apply(share(5_000, "edited").withIfEtag(shown))).isEqualTo(CHANGED);
        assertThat(registry.apply(SetWeightOverride.clear(CANARY).withIfEtag(shown)))
                .isEqualTo(CHANGED);
        assertDone(SetWeightOverride.clear(CANARY).withIfEtag(etagOfShare()));
    }

    @Test
    void aCorrectionOfTheWeightIsNoConflict() {
        assertDone(share(500, "canary"));
        long shown = etagOfShare();
        assertDone(new CorrectShare(registry.term(), CANARY, 77, new Share(500, 10)));
        registry.restart();

        assertDone(share(1_000, "canary").withIfEtag(shown));
    }

    @Test
    void everyValueOfADrainCounts() {
        SetOverride drain = new SetOverride(ZONE, DRAINING, "why", "who", 0);
        for (Command other : List.of(
                new SetOverride(ZONE, DOWN, "why", "who", 0),
                new SetOverride(ZONE, DRAINING, "other", "who", 0),
                new SetOverride(ZONE, DRAINING, "why", "other", 0),
                new SetOverride(ZONE, DRAINING, "why", "who", 60_000),
                new SetOverride(ZONE, DRAINING, "why", "who", 0, List.of(Fixtures.service("pay")), false),
                new ClearOverride(ZONE))) {
            assertDone(drain);
            long shown = etagOfDrain();
            assertDone(other);

            assertThat(registry.apply(drain.withIfEtag(shown)))
                    .as("after %s", other)
                    .isEqualTo(CHANGED);
            assertThat(registry.apply(new ClearOverride(ZONE, shown)))
                    .as("after %s", other)
                    .isEqualTo(CHANGED);
        }
    }

    @Test
    void aNewDrainDoesNotReplaceAnother() {
        SetOverride drain = Fixtures.override(ZONE, DRAINING).withIfEtag(OverrideEtag.ABSENT);
        assertDone(drain);

        assertThat(registry.apply(drain)).isEqualTo(CHANGED);
        assertDone(new ClearOverride(ZONE, etagOfDrain()));
    }

    @Test
    void aConditionalReleaseKeepsTheLastInstancesThatGetCalls() {
        registry.registerMany("pay", 9, Fixtures.TTL_MILLIS, Fixtures.REMOVE_AFTER_MILLIS);
        registry.advance(Fixtures.TTL_MILLIS);
        registry.expireAll();
        registry.register("pay/live");
        assertDone(Fixtures.override("pay/live", DRAINING));
        ReleaseHold release = new ReleaseHold(Fixtures.service("pay"), true);

        assertThat(registry.apply(release))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.LAST_HEALTHY_INSTANCE, 1));
        assertDone(new ClearOverride(OverrideScope.of(Fixtures.key("pay/live"))));
        assertDone(release);
    }

    @Test
    void aLowerFeatureLevelRejectsEveryCondition() {
        StateMachineDriver upgrading = StateMachineDriver.startedAt(FeatureLevel.CONDITIONAL_OVERRIDES - 1);

        assertThat(TrafficSamples.CONDITIONAL)
                .map(upgrading::apply)
                .containsOnly(new CommandOutcome.Rejected(
                        RejectionReason.FEATURE_LEVEL_TOO_LOW, FeatureLevel.CONDITIONAL_OVERRIDES));
    }

    private void assertDone(Command command) {
        assertThat(registry.apply(command)).isEqualTo(CommandOutcome.DONE);
    }

    private long etagOfDrain() {
        return OverrideEtag.of(registry.image().overrides().get(ZONE));
    }

    private long etagOfShare() {
        return OverrideEtag.of(registry.image().weightOverrides().get(CANARY));
    }

    private static ShiftTraffic share(int basisPoints, String reason) {
        return new ShiftTraffic(CANARY, basisPoints == 0 ? 0 : 10, new Share(basisPoints, 1), reason, "", null, false);
    }
}
