package io.serviceregistry.client.balance;

import static io.serviceregistry.client.EffectiveStatus.DOWN;
import static io.serviceregistry.client.EffectiveStatus.DRAINING;
import static io.serviceregistry.client.EffectiveStatus.LAPSED;
import static io.serviceregistry.client.EffectiveStatus.OUT_OF_SERVICE;
import static io.serviceregistry.client.EffectiveStatus.STARTING;
import static io.serviceregistry.client.EffectiveStatus.UNRECOGNIZED;
import static io.serviceregistry.client.EffectiveStatus.WARN;
import static io.serviceregistry.client.testkit.TestInstances.ids;
import static io.serviceregistry.client.testkit.TestInstances.overridden;
import static io.serviceregistry.client.testkit.TestInstances.preserved;
import static io.serviceregistry.client.testkit.TestInstances.up;
import static io.serviceregistry.client.testkit.TestInstances.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.TestInstances;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PanicRuleTest {

    private static final Set<EffectiveStatus> INTENDED = EnumSet.of(STARTING, DRAINING, OUT_OF_SERVICE);

    @Test
    void onlyTheHealthyAreCalled() {
        Selection selection = PanicRule.DEFAULT.select(List.of(
                up("up"),
                with(WARN, up("warn")),
                preserved(up("held")),
                with(DOWN, up("down")),
                with(LAPSED, up("lapsed"))));
        assertThat(ids(selection.instances())).containsExactly("up", "warn");
        assertThat(selection)
                .hasToString("healthy, leaving 2: 2 healthy, 4 eligible, 5 known, 1 expired and used as a last resort");
    }

    @Test
    void callsRetainedInstancesOnlyIfNoneIsLive() {
        List<Instance> held =
                IntStream.range(0, 6).mapToObj(i -> preserved(up("held-" + i))).toList();
        List<Instance> instances = new ArrayList<>(held);
        instances.add(1, up("a"));
        assertThat(ids(PanicRule.DEFAULT.select(instances).instances())).containsExactly("a");
        assertThat(ids(new PanicRule(0.5).select(instances).instances())).containsExactly("a");
        assertThat(PanicRule.never().select(held).instances()).isEqualTo(held);
    }

    @Test
    void callsAllEligibleInstancesIfNoneIsHealthy() {
        Selection selection = PanicRule.DEFAULT.select(List.of(
                with(DOWN, up("down")),
                with(LAPSED, up("lapsed")),
                with(UNRECOGNIZED, up("unrecognized")),
                with(STARTING, up("starting")),
                with(DRAINING, up("draining")),
                with(OUT_OF_SERVICE, up("out"))));
        assertThat(ids(selection.instances())).containsExactly("down", "lapsed", "unrecognized");
        assertThat(selection).hasToString("panic, leaving 3: 0 healthy of 3 eligible");
    }

    @Test
    void skipsInstancesThatExpiredWhileDraining() {
        Selection selection = PanicRule.DEFAULT.select(List.of(
                with(LAPSED, with(DRAINING, up("drained"))),
                with(LAPSED, with(OUT_OF_SERVICE, up("out"))),
                with(LAPSED, with(STARTING, up("never started"))),
                with(LAPSED, overridden(DRAINING, up("drained by an operator"))),
                with(LAPSED, with(DOWN, up("down, then lapsed")))));
        assertThat(ids(selection.instances())).containsExactly("down, then lapsed");
    }

    @Test
    void skipsInstancesWithAStatusOverride() {
        Selection selection =
                PanicRule.DEFAULT.select(List.of(overridden(DOWN, up("down")), with(LAPSED, up("lapsed"))));
        assertThat(ids(selection.instances())).containsExactly("lapsed");
    }

    @Test
    void callsOnlyTheSurvivorOfThreeByDefault() {
        List<Instance> instances = List.of(up("a"), with(LAPSED, up("b")), with(LAPSED, up("c")));
        assertThat(ids(PanicRule.DEFAULT.select(instances).instances())).containsExactly("a");
        assertThat(ids(new PanicRule(0.5).select(instances).instances())).containsExactly("a", "b", "c");
    }

    @Test
    void drainingHalfOfAServiceIsNoPanic() {
        List<Instance> instances =
                List.of(up("a"), up("b"), with(DOWN, up("c")), with(DRAINING, up("d")), with(DRAINING, up("e")));
        assertThat(new PanicRule(0.6).select(instances).verdict()).isEqualTo(PanicRule.HEALTHY);
    }

    @Test
    void doesNotPanicExactlyAtTheThreshold() {
        List<Instance> instances = List.of(up("a"), with(DOWN, up("b")), with(DOWN, up("c")), with(DOWN, up("d")));
        assertThat(new PanicRule(0.25).select(instances).verdict()).isEqualTo(PanicRule.HEALTHY);
        assertThat(new PanicRule(0.26).select(instances))
                .hasToString("panic, leaving 4: 1 healthy of 4 eligible, a share below 0.26");
    }

    @Test
    void disabledPanicSelectsNoUnhealthyInstance() {
        assertThat(PanicRule.never().select(List.of(with(DOWN, up("a")))).instances())
                .isEmpty();
    }

    @Test
    void neverSelectsInstancesExcludedOnPurpose() {
        SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
        for (int i = 0; i < 2_000; i++) {
            List<Instance> all = TestInstances.generated(8, random);
            double below = random.nextInt(11) / 10.0;
            Selection selection = new PanicRule(below).select(all);
            List<Instance> healthy = all.stream().filter(Instance::healthy).toList();
            List<Instance> callable = all.stream()
                    .filter(instance -> !INTENDED.contains(instance.status()))
                    .toList();
            boolean tooFew = healthy.isEmpty() || (double) healthy.size() / callable.size() < below;
            assertThat(selection.instances())
                    .as("below %s of %s, seed %s", below, all, ClientTestSeeds.seed())
                    .isEqualTo(tooFew ? callable : healthy);
        }
    }

    @Test
    void rejectsAThresholdOutOfRange() {
        assertThatThrownBy(() -> new PanicRule(20)).hasMessage("below: 20.0 (expected: 0..1)");
        assertThatThrownBy(() -> new PanicRule(Double.NaN)).isInstanceOf(IllegalArgumentException.class);
    }
}
