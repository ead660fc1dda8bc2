package io.serviceregistry.client.balance;

import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Samples two candidates and picks the one with fewer in-flight calls per weight. This is the power of two random choices (Mitzenmacher,
 * 2001), which is nearly as good as comparing all candidates.
 *
 * <p>The two are distinct and drawn by weight. The second wins if its load with the new call is at most that of the first without it. The
 * winner is therefore never busier than the other by a whole call, and with equal weights never busier at all. While nothing is in flight
 * the first always wins, so traffic follows the weights; comparing both loads with the new call would starve the lighter candidates.
 *
 * <p>Short lists need no full scan: the two samples are distinct, so a hung instance gets no call while all others have fewer in flight.
 */
final class LeastOutstandingPicker implements Picker {

    private final List<Candidate> candidates;
    private final long[] ends; // cumulative weights: the end of each candidate's interval in 0..total
    private final long total;
    private final RandomGenerator random;

    LeastOutstandingPicker(List<Candidate> candidates, RandomGenerator random) {
        this.candidates = candidates;
        this.ends = new long[candidates.size()];
        long sum = 0;
        for (int i = 0; i < ends.length; i++) {
            sum += candidates.get(i).exactWeight();
            ends[i] = sum;
        }
        this.total = sum;
        this.random = random;
    }

    @Override
    public Candidate pick() {
        if (candidates.size() == 1) {
            return candidates.get(0);
        }
        int first = at(random.nextLong(total));
        int second = other(first);
        return lessBusy(candidates.get(first), candidates.get(second));
    }

    /** Returns {@code second} if its weighted load with one more call is at most that of {@code first}, and {@code first} otherwise. */
    static Candidate lessBusy(Candidate first, Candidate second) {
        long secondWithIt = (second.outstanding() + 1L) * first.exactWeight();
        long firstWithout = first.outstanding() * second.exactWeight();
        return secondWithIt <= firstWithout ? second : first;
    }

    /** Draws a candidate index other than {@code first} by weight, by skipping the weight interval of {@code first}. */
    private int other(int first) {
        long weight = candidates.get(first).exactWeight();
        long point = random.nextLong(total - weight);
        long start = ends[first] - weight;
        return at(point < start ? point : point + weight);
    }

    private int at(long point) {
        int found = Arrays.binarySearch(ends, point + 1);
        return found >= 0 ? found : -found - 1;
    }
}
