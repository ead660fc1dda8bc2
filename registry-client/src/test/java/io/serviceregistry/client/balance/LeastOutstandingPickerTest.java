package io.serviceregistry.client.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.TestInstances;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;

class LeastOutstandingPickerTest {

    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
    private final PickPolicy policy = Policies.leastOutstanding(random);

    @Test
    void picksTheLessBusyOfTwoEqualWeights() {
        for (int i = 0; i < 10_000; i++) {
            Candidate one = busy(100, random.nextInt(5));
            Candidate other = busy(100, random.nextInt(5));
            Candidate picked = policy.over(List.of(one, other)).pick();
            assertThat(picked.outstanding())
                    .as("seed %s", ClientTestSeeds.seed())
                    .isEqualTo(Math.min(one.outstanding(), other.outstanding()));
        }
    }

    @Test
    void neverPicksACandidateThatIsBusierByAWholeCall() {
        for (int i = 0; i < 10_000; i++) {
            Candidate one = busy(1 + random.nextInt(1_000), random.nextInt(50));
            Candidate other = busy(1 + random.nextInt(1_000), random.nextInt(50));
            Candidate picked = policy.over(List.of(one, other)).pick();
            Candidate left = picked == one ? other : one;
            double leftWithTheCall = (left.outstanding() + 1.0) / left.weight();
            assertThat((double) picked.outstanding() / picked.weight())
                    .as("%s rather than %s, seed %s", picked, left, ClientTestSeeds.seed())
                    .isLessThan(leftWithTheCall);
        }
    }

    @Test
    void neverPicksTheBusiestCandidate() {
        for (int size = 2; size <= 20; size++) {
            List<Candidate> candidates = new ArrayList<>(PickerFixtures.candidates(size));
            Candidate hanging = busy(100, 3);
            candidates.set(random.nextInt(size), hanging);
            assertThat(PickerFixtures.of(policy.over(candidates), 2_000))
                    .as("of %s, seed %s", size, ClientTestSeeds.seed())
                    .doesNotContain(hanging);
        }
    }

    @Test
    void followsTheWeightsWhenIdle() {
        int[] weights = {100, 300, 50, 550};
        List<Candidate> candidates = PickerFixtures.ofWeights(weights);
        long[] counts = PickerFixtures.counts(candidates, PickerFixtures.of(policy.over(candidates), 100_000));
        for (int i = 0; i < weights.length; i++) {
            assertThat(counts[i])
                    .as("of weight %s, seed %s", weights[i], ClientTestSeeds.seed())
                    .isCloseTo(weights[i] * 100L, Percentage.withPercentage(5));
        }
    }

    @Test
    void followsTheWeightsUnderLoad() {
        int[] weights = {100, 300, 50, 550};
        List<Candidate> candidates = PickerFixtures.ofWeights(weights);
        long[] counts = PickerFixtures.counts(candidates, loaded(policy.over(candidates), 40, 100_000).stream());
        for (int i = 0; i < weights.length; i++) {
            assertThat(counts[i])
                    .as("of weight %s, seed %s", weights[i], ClientTestSeeds.seed())
                    .isCloseTo(weights[i] * 100L, Percentage.withPercentage(15));
        }
    }

    @Test
    void balancesMoreEvenlyThanRandom() {
        List<Candidate> candidates = PickerFixtures.candidates(20);
        double uniform = averageBusiest(candidates, Policies.random(random));
        double least = averageBusiest(candidates, policy);
        assertThat(uniform).as("seed %s", ClientTestSeeds.seed()).isGreaterThan(14); // 10 would be even
        assertThat(least).as("seed %s", ClientTestSeeds.seed()).isLessThan(12.5);
    }

    @Test
    void picksASingleCandidateRegardlessOfLoad() {
        Candidate only = busy(1, 1_000);
        assertThat(policy.over(List.of(only)).pick()).isSameAs(only);
    }

    /** Makes picks with a constant number of calls in flight. Calls finish in FIFO order, and all have finished on return. */
    private static List<Candidate> loaded(Picker picker, int inFlight, int picks) {
        List<Candidate> picked = new ArrayList<>();
        for (int i = 0; i < picks; i++) {
            if (i >= inFlight) {
                picked.get(i - inFlight).onCallFinished();
            }
            picked.add(picker.pick());
            picked.get(i).onCallStarted();
        }
        picked.subList(picks - inFlight, picks).forEach(Candidate::onCallFinished);
        return picked;
    }

    /** Returns the in-flight calls of the busiest candidate, averaged over 20,000 picks with 200 calls in flight. */
    private static double averageBusiest(List<Candidate> candidates, PickPolicy policy) {
        LongSummaryStatistics busiest = new LongSummaryStatistics();
        Picker picker = policy.over(candidates);
        Picker watched = () -> {
            busiest.accept(
                    candidates.stream().mapToInt(Candidate::outstanding).max().orElseThrow());
            return picker.pick();
        };
        loaded(watched, 200, 20_000);
        return busiest.getAverage();
    }

    private static Candidate busy(int weight, int outstanding) {
        return Candidate.of(TestInstances.weighted("busy", weight), outstanding);
    }
}
