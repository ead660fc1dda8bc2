package io.serviceregistry.client.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.testkit.ClientTestSeeds;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoundRobinPolicyTest {

    private final SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
    private final PickPolicy policy = Policies.roundRobin(random);

    @Test
    void eachCandidateIsPickedOnceInEveryRound() {
        for (int size = 1; size <= 40; size++) {
            List<Candidate> candidates = PickerFixtures.candidates(size);
            Picker picker = policy.over(candidates);
            for (int round = 0; round < 3; round++) {
                assertThat(PickerFixtures.of(picker, size)).containsExactlyInAnyOrderElementsOf(candidates);
            }
        }
    }

    @Test
    void staysEvenAcrossThreads() throws Exception {
        List<Candidate> candidates = PickerFixtures.candidates(7);
        long[] counts = PickerFixtures.counts(candidates, PickerFixtures.byThreads(policy.over(candidates), 4, 10_001));
        long[] sorted = Arrays.stream(counts).sorted().toArray();
        assertThat(sorted[6] - sorted[0]).as(Arrays.toString(counts)).isLessThanOrEqualTo(1);
        assertThat(Arrays.stream(counts).sum()).isEqualTo(40_004);
    }

    @Test
    void startsAtARandomPosition() {
        List<Candidate> candidates = PickerFixtures.candidates(5);
        long[] first = PickerFixtures.counts(
                candidates,
                Stream.generate(() -> policy.over(candidates).pick()).limit(1_000));
        assertThat(Arrays.stream(first))
                .as("seed %s", ClientTestSeeds.seed())
                .allMatch(count -> count > 150 && count < 250);
    }

    @Test
    void randomPolicyIsUniform() {
        List<Candidate> candidates = PickerFixtures.candidates(5);
        long[] counts = PickerFixtures.counts(
                candidates, PickerFixtures.of(Policies.random(random).over(candidates), 10_000));
        assertThat(Arrays.stream(counts))
                .as("seed %s", ClientTestSeeds.seed())
                .allMatch(count -> count > 1_800 && count < 2_200);
    }
}
