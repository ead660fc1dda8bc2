package io.serviceregistry.client.balance;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * Picks candidates by weighted round robin, in which lighter candidates skip evenly spaced rounds. If the largest weight is {@code max}, a
 * candidate of weight {@code w} takes part in {@code w} of any {@code max} consecutive rounds, and in {@code r * w / max} of any {@code r},
 * rounded up or down.
 *
 * <p>This is the static stride scheduler of gRPC's {@code weighted_round_robin} (proposal A58), without scaling the weights to 16 bits.
 * Threads share only a counter. The smooth weighted round robin of nginx is equally even, but updates every candidate on each pick and so
 * needs a lock. Weighted random choice would take hours to converge for a client that makes ten calls a minute.
 *
 * <p>A pick examines {@code max / mean weight} candidates on average, and at most all of them, because the heaviest never skips a round.
 *
 * <p>Each picker starts at a random round. Otherwise light candidates would starve if the list changes often.
 */
final class WeightedRoundRobinPicker implements Picker {

    /** The fractional part of the golden ratio. Staggers the candidates, so that those of equal weight do not skip the same rounds. */
    private static final double OFFSET_STEP = 0.618_033_988_749_895;

    private final List<Candidate> candidates;
    private final long heaviest;
    private final long[] weights;
    private final long[] offsets;
    private final AtomicLong next;

    WeightedRoundRobinPicker(List<Candidate> candidates, RandomGenerator random) {
        this.candidates = candidates;
        // The product of two weights must fit into a long.
        boolean exact = candidates.stream().allMatch(each -> each.exactWeight() <= Integer.MAX_VALUE);
        this.weights = candidates.stream()
                .mapToLong(exact ? Candidate::exactWeight : Candidate::weight)
                .toArray();
        this.heaviest = Arrays.stream(weights).max().orElseThrow();
        this.offsets = new long[candidates.size()];
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = (long) (i * OFFSET_STEP % 1 * heaviest);
        }
        this.next = new AtomicLong(random.nextLong(candidates.size() * heaviest));
    }

    @Override
    public Candidate pick() {
        while (true) {
            long turn = next.getAndIncrement();
            int index = (int) (turn % candidates.size());
            Candidate candidate = candidates.get(index);
            if (takesPart(weights[index], turn / candidates.size() % heaviest, offsets[index])) {
                return candidate;
            }
        }
    }

    /** Returns true if a credit of {@code weight / heaviest} per round reaches the next whole number in this round. */
    private boolean takesPart(long weight, long round, long offset) {
        return (weight * round + offset) % heaviest >= heaviest - weight;
    }
}
