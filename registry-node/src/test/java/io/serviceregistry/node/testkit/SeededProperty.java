package io.serviceregistry.node.testkit;

import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongConsumer;

/**
 * Runs a property test with fixed seeds, so that two builds of one commit agree, plus one random seed. {@code -Dseed=N} runs only seed N,
 * and {@code -Dseeds=N} runs N fixed seeds. A failure reports its seed and the command that reproduces it.
 */
public final class SeededProperty {
    private SeededProperty() {}

    /** Checks a property with the first {@link SeedCount} of {@code fixed} seeds, and with one random seed. */
    public static void check(Class<?> test, int fixed, LongConsumer property) {
        for (long seed : seeds(fixed)) {
            try {
                property.accept(seed);
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        "seed " + seed + " broke it; to see it again: mvn test -pl " + module() + " -am"
                                + " -Dsurefire.failIfNoSpecifiedTests=false -Dtest=" + test.getSimpleName() + " -Dseed="
                                + seed,
                        failure);
            }
        }
    }

    /** Checks a property of a real cluster with one random seed. Threads and the network add their own nondeterminism. */
    public static void checkOnCluster(Class<?> test, LongConsumer property) {
        long seed = Long.getLong("seed", new SplittableRandom().nextLong(1_000_000_000));
        try {
            property.accept(seed);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "seed " + seed + " broke it; to do the same again: mvn verify -Dcluster -Dgroups='any() | none()'"
                            + " -pl " + module() + " -am -Dfailsafe.failIfNoSpecifiedTests=false -Dit.test="
                            + test.getSimpleName() + " -Dseed=" + seed,
                    failure);
        }
    }

    /** Returns the path of the module under test, which is the working directory. Tests of other modules also use this class. */
    private static String module() {
        return NodeJvmCommand.enclosingCheckout()
                .relativize(Path.of("").toAbsolutePath())
                .toString();
    }

    private static List<Long> seeds(int fixed) {
        String given = System.getProperty("seed");
        if (given != null) {
            return List.of(Long.parseLong(given));
        }
        List<Long> seeds = new ArrayList<>();
        for (long seed = 1; seed <= SeedCount.of(fixed); seed++) {
            seeds.add(seed);
        }
        seeds.add(new SplittableRandom().nextLong(1_000_000_000));
        return seeds;
    }
}
