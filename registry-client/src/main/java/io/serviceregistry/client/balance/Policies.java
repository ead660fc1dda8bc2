package io.serviceregistry.client.balance;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

/**
 * The built-in load balancing policies.
 *
 * <p>Every policy starts at a random position. Otherwise, processes that start or receive a change together would all call the same
 * instance first. A random generator passed to these methods must be thread-safe if several threads use the balancer.
 */
public final class Policies {

    /** Delegates to the calling thread's random generator, to avoid contention. */
    private static final RandomGenerator THREAD_LOCAL_RANDOM =
            () -> ThreadLocalRandom.current().nextLong();

    private Policies() {}

    /** Returns a round-robin policy that ignores weights. While the candidates are unchanged, each receives the same number of calls. */
    public static PickPolicy roundRobin() {
        return roundRobin(THREAD_LOCAL_RANDOM);
    }

    /** Returns a {@linkplain #roundRobin() round-robin policy} that draws its starting position from the given generator. */
    public static PickPolicy roundRobin(RandomGenerator random) {
        return candidates -> {
            // All threads share the counter, which does not overflow for centuries at a billion calls per second.
            AtomicLong next = new AtomicLong(random.nextInt(candidates.size()));
            return () -> candidates.get((int) (next.getAndIncrement() % candidates.size()));
        };
    }

    /** Returns a policy that picks a candidate uniformly at random, ignoring weights. */
    public static PickPolicy random() {
        return random(THREAD_LOCAL_RANDOM);
    }

    /** Returns a policy that picks a candidate uniformly at random with the given generator. */
    public static PickPolicy random(RandomGenerator random) {
        return candidates -> () -> candidates.get(random.nextInt(candidates.size()));
    }

    /** Returns a weighted round-robin policy, which spreads calls evenly and in proportion to the weights of the instances. */
    public static PickPolicy weighted() {
        return weighted(THREAD_LOCAL_RANDOM);
    }

    /** Returns a {@linkplain #weighted() weighted round-robin policy} that draws its starting position from the given generator. */
    public static PickPolicy weighted(RandomGenerator random) {
        return candidates -> new WeightedRoundRobinPicker(candidates, random);
    }

    /**
     * Returns a policy that samples two candidates by weight and picks the one with fewer in-flight calls (power of two choices). It suits
     * calls or instances of uneven speed, because a slow or hung instance accumulates calls and then receives fewer. An instance that fails
     * fast attracts more calls, so combine this policy with {@link OutlierEjection}.
     */
    public static PickPolicy leastOutstanding() {
        return leastOutstanding(THREAD_LOCAL_RANDOM);
    }

    /** Returns a {@linkplain #leastOutstanding() least-outstanding-calls policy} that samples with the given generator. */
    public static PickPolicy leastOutstanding(RandomGenerator random) {
        return candidates -> new LeastOutstandingPicker(candidates, random);
    }
}
