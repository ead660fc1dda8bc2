package io.serviceregistry.client.balance;

import static io.serviceregistry.client.testkit.TestInstances.ids;
import static io.serviceregistry.client.testkit.TestInstances.registeredAgain;
import static io.serviceregistry.client.testkit.TestInstances.up;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class OutlierEjectionTest {

    private static final Duration MOMENT = Duration.ofNanos(1);

    private final AtomicLong nowNanos = new AtomicLong(Long.MAX_VALUE - 1_000); // monotonic time may wrap
    private final OutlierEjection ejection = new OutlierEjection(OutlierLimits.DEFAULT, nowNanos::get);
    private final List<Instance> four = up("a", "b", "c", "d");
    private final Instance a = four.get(0);

    @Nested
    class AnInstance {

        @Test
        void isEjectedAfterFiveConsecutiveFailures() {
            fail(4, a);
            assertThat(chosen()).contains("a");
            fail(1, a);
            assertThat(chosen()).containsExactly("b", "c", "d");
            assertThat(ids(ejection.ejected())).containsExactly("a");
        }

        @Test
        void isNotEjectedForNonConsecutiveFailures() {
            fail(4, a);
            ejection.succeeded(a);
            fail(4, a);
            assertThat(chosen()).contains("a");
        }

        @Test
        void returnsWhenItsEjectionEnds() {
            fail(5, a);
            advance(Duration.ofSeconds(10).minus(MOMENT));
            assertThat(chosen()).doesNotContain("a");
            advance(MOMENT);
            assertThat(chosen()).contains("a");
        }

        @Test
        void isOnProbationWhenBack() {
            ejectAndReturn(10);
            fail(1, a);
            assertThat(chosen()).doesNotContain("a");
        }

        @Test
        void startsCleanOnceItSucceededOnProbation() {
            ejectAndReturn(10);
            ejection.succeeded(a);
            fail(4, a);
            assertThat(chosen()).contains("a");
            ejectAndReturn(10);
        }

        @Test
        void isEjectedTwiceAsLongEachTimeUpToTheMaximum() {
            for (int seconds : new int[] {10, 20, 40, 80, 160, 300, 300}) {
                ejectAndReturn(seconds);
            }
        }

        @Test
        void isNotPenalizedForFailuresDuringItsEjection() {
            fail(9, a);
            advance(Duration.ofSeconds(10));
            assertThat(chosen()).contains("a");
        }

        @Test
        void returnsImmediatelyAfterASuccess() {
            fail(5, a);
            ejection.succeeded(a);
            assertThat(chosen()).contains("a");
        }

        @Test
        void startsCleanWithANewRegistration() {
            fail(5, a);
            Instance again = registeredAgain(a);
            assertThat(ejection.select(List.of(again, four.get(1))).instances()).contains(again);
            fail(5, a); // late failures of calls to the previous registration
            assertThat(ejection.select(List.of(again, four.get(1))).instances()).contains(again);
        }

        private void ejectAndReturn(int seconds) {
            fail(5, a);
            advance(Duration.ofSeconds(seconds).minus(MOMENT));
            assertThat(chosen()).as("shortly before %s s", seconds).doesNotContain("a");
            advance(MOMENT);
            assertThat(chosen()).as("after %s s", seconds).contains("a");
        }
    }

    @Nested
    class MaxShare {

        @Test
        void isNeverExceededAndLeavesOneInstance() {
            SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
            for (int i = 0; i < 500; i++) {
                double share = random.nextInt(11) / 10.0;
                OutlierEjection some = new OutlierEjection(OutlierLimits.DEFAULT.withMaxShare(share), nowNanos::get);
                List<Instance> all = up(1 + random.nextInt(12));
                for (int failures = random.nextInt(100); failures > 0; failures--) {
                    some.failed(all.get(random.nextInt(all.size())));
                }
                Selection selection = some.select(all);
                int out = all.size() - selection.instances().size();
                assertThat(out)
                        .as("of %s at %s, seed %s", all.size(), share, ClientTestSeeds.seed())
                        .isLessThanOrEqualTo((int) (all.size() * share))
                        .isEqualTo(some.ejected().size());
                assertThat(selection.instances()).isNotEmpty();
            }
        }

        @Test
        void appliesToAShrinkingList() {
            fail(5, a);
            fail(5, four.get(1));
            assertThat(chosen()).containsExactly("c", "d");
            assertThat(ejection.select(four.subList(0, 3)).instances()).hasSize(2);
            assertThat(ejection.select(four.subList(0, 2)).instances()).hasSize(1);
            assertThat(ejection.select(four.subList(0, 1)).instances()).hasSize(1);
        }

        @Test
        void excludesTheInstancesWhoseEjectionEndsLast() {
            for (Instance instance : four) {
                fail(5, instance);
                advance(MOMENT);
            }
            Selection selection = ejection.select(four);
            assertThat(ids(selection.instances())).containsExactly("a", "b");
            assertThat(selection).hasToString("ejected, leaving 2: 2 of 4 failing, 4 in total");
        }
    }

    @Nested
    class TheEpoch {

        @Test
        void advancesWhenTheEjectedSetChanges() {
            long before = ejection.epoch();
            fail(5, a);
            long ejected = ejection.epoch();
            advance(Duration.ofSeconds(10));
            long returned = ejection.epoch();
            fail(1, a);
            long ejectedAgain = ejection.epoch();
            ejection.succeeded(a);
            long forgiven = ejection.epoch();
            assertThat(List.of(before, ejected, returned, ejectedAgain, forgiven))
                    .isSorted()
                    .doesNotHaveDuplicates();
        }

        @Test
        void isConstantWhileTheEjectedSetIsUnchanged() {
            fail(5, a);
            long ejected = ejection.epoch();
            fail(4, four.get(1));
            fail(3, a);
            ejection.succeeded(four.get(1));
            ejection.succeeded(four.get(2));
            advance(Duration.ofSeconds(9));
            assertThat(ejection.epoch()).isEqualTo(ejected);
        }

        @Test
        void advancesAtTheEndOfEachEjection() {
            fail(5, a);
            advance(Duration.ofSeconds(3));
            fail(5, four.get(1));
            advance(Duration.ofSeconds(7));
            assertThat(ejection.epoch()).isEqualTo(3);
            advance(Duration.ofSeconds(3));
            assertThat(ejection.epoch()).isEqualTo(4);
            assertThat(chosen()).containsExactly("a", "b", "c", "d");
        }
    }

    @Nested
    class FailureHistory {

        @Test
        void coversOnlyFailedInstances() {
            four.forEach(ejection::succeeded);
            fail(1, a);
            assertThat(ejection.trackedCount()).isEqualTo(1);
            ejection.succeeded(a);
            assertThat(ejection.trackedCount()).isZero();
        }

        @Test
        void isDroppedForRemovedInstancesAfterTheirEjection() {
            List<Instance> present = new ArrayList<>(up(10));
            for (int i = 10; i < 10_000; i++) { // simulates continuous redeployment
                fail(i % 3 == 0 ? 5 : 1, present.remove(0));
                present.add(up("i-" + i));
                ejection.select(present);
                advance(Duration.ofSeconds(1));
            }
            assertThat(ejection.trackedCount()).isBetween(1, 10);
            advance(Duration.ofSeconds(10));
            ejection.select(present);
            assertThat(ejection.trackedCount()).isZero();
        }

        @Test
        void survivesABriefAbsenceOfTheInstance() {
            fail(5, a);
            ejection.select(four.subList(1, 4)); // as if a health check was briefly critical
            assertThat(chosen()).doesNotContain("a");
        }
    }

    @Test
    void rejectsInvalidLimits() {
        assertThatThrownBy(() -> OutlierLimits.DEFAULT.withConsecutiveFailures(0))
                .hasMessage("consecutiveFailures: 0 (expected: >= 1)");
        assertThatThrownBy(() -> OutlierLimits.DEFAULT.withTimes(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageStartingWith("base: PT2S, longest: PT1S");
        assertThatThrownBy(() -> OutlierLimits.DEFAULT.withMaxShare(50)).hasMessage("maxShare: 50.0 (expected: 0..1)");
    }

    @Test
    void manyEjectionsDoNotOverflow() {
        assertThat(IntStream.of(6, 31, 40, 64, Integer.MAX_VALUE).mapToLong(OutlierLimits.DEFAULT::ejectionNanos))
                .containsOnly(Duration.ofMinutes(5).toNanos());
    }

    private List<String> chosen() {
        return ids(ejection.select(four).instances());
    }

    private void fail(int times, Instance instance) {
        for (int i = 0; i < times; i++) {
            ejection.failed(instance);
        }
    }

    private void advance(Duration time) {
        nowNanos.addAndGet(time.toNanos());
    }
}
