package io.serviceregistry.client.balance;

import static io.serviceregistry.client.EffectiveStatus.DOWN;
import static io.serviceregistry.client.testkit.TestInstances.ids;
import static io.serviceregistry.client.testkit.TestInstances.inZone;
import static io.serviceregistry.client.testkit.TestInstances.with;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.TestInstances;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ZonePreferenceTest {

    private final List<Instance> three = List.of(inZone("a", "a-1"), inZone("a", "a-2"), inZone("b", "b-1"));

    @Test
    void callsStayInTheZone() {
        Selection selection = ZonePreference.of("a").select(three);
        assertThat(ids(selection.instances())).containsExactly("a-1", "a-2");
        assertThat(selection).hasToString("in zone, leaving 2: 2 healthy in zone a, minimum 1");
    }

    @Test
    void spillsOverIfTheZoneHasTooFewInstances() {
        Selection selection = ZonePreference.of("b").withMinInZone(2).select(three);
        assertThat(selection.instances()).isEqualTo(three);
        assertThat(selection.verdict()).isEqualTo(ZonePreference.SPILL_OVER);
    }

    @Test
    void unhealthyInstancesDoNotCountTowardTheMinimum() {
        List<Instance> panic = List.of(with(DOWN, inZone("a", "a-1")), with(DOWN, inZone("b", "b-1")));
        assertThat(ZonePreference.of("a").select(panic).instances()).isEqualTo(panic);
    }

    @Test
    void expiredInstancesKeepCallsInTheZoneOnlyIfNoOtherZoneIsAlive() {
        Instance expired = TestInstances.preserved(inZone("a", "a-1"));
        Instance other = inZone("b", "b-1");

        assertThat(ZonePreference.of("a").select(List.of(expired, other)).instances())
                .contains(other);
        assertThat(ZonePreference.of("a")
                        .select(List.of(expired, TestInstances.preserved(other)))
                        .instances())
                .containsExactly(expired);
    }

    @Test
    void aCallerWithoutAZonePrefersNothing() {
        List<Instance> some = List.of(inZone("", "nowhere"), inZone("a", "a-1"));
        assertThat(ZonePreference.of("").select(some).instances()).isEqualTo(some);
    }

    @Test
    void selectsEitherTheZoneOrAllInstances() {
        SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
        for (int i = 0; i < 2_000; i++) {
            List<Instance> all = TestInstances.generated(8, random);
            int enough = 1 + random.nextInt(4);
            Selection selection = new ZonePreference("a", enough).select(all);
            List<Instance> near = all.stream()
                    .filter(instance -> instance.spec().zone().equals("a"))
                    .toList();
            boolean liveElsewhere =
                    all.stream().anyMatch(each -> each.healthy() && !each.held() && !near.contains(each));
            boolean stays = near.stream()
                            .filter(each -> each.healthy() && !(liveElsewhere && each.held()))
                            .count()
                    >= enough;
            assertThat(selection.instances())
                    .as("%s enough of %s, seed %s", enough, all, ClientTestSeeds.seed())
                    .isEqualTo(stays ? near : all);
        }
    }

    @Test
    void rejectsAMinimumBelowOne() {
        assertThatThrownBy(() -> new ZonePreference("a", 0)).hasMessage("minInZone: 0 (expected: >= 1)");
    }
}
