package io.serviceregistry.bench.robustness.inject;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;

/** Shuffles collections reproducibly. */
public final class SeededShuffle {
    private SeededShuffle() {}

    /** Returns a shuffled copy, using one value of {@code random} as the seed. */
    public static <T> List<T> shuffled(Collection<T> items, RandomGenerator random) {
        List<T> shuffled = new ArrayList<>(items);
        Collections.shuffle(shuffled, new Random(random.nextLong()));
        return shuffled;
    }
}
