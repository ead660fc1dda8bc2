package io.serviceregistry.internal;

import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which of the healthy instances of a service receive traffic. The node, the client and the CLI all use this rule.
 *
 * <p>During self-preservation, expired instances count as healthy, because a network failure is the likely cause. Some may really be dead,
 * so they receive traffic only if the instances with a valid lease are too few to carry the load.
 */
public final class TrafficRule {
    /** The highest multiple of its normal load that an instance with a valid lease is expected to carry. */
    private static final int MAX_LOAD_FACTOR = 4;

    private TrafficRule() {}

    /**
     * Returns the instances that receive traffic, in the given order.
     *
     * @param healthy the healthy instances of one service in one cluster that match the caller's query
     * @param preserved returns true for an expired instance that self-preservation retains
     */
    public static <T> List<T> select(List<T> healthy, Predicate<? super T> preserved) {
        return excludesPreserved(healthy, preserved)
                ? healthy.stream().filter(preserved.negate()).toList()
                : healthy;
    }

    /** Returns true if there are preserved instances and {@link #select} omits them. */
    public static <T> boolean excludesPreserved(List<T> healthy, Predicate<? super T> preserved) {
        int live = 0;
        for (T instance : healthy) {
            live += preserved.test(instance) ? 0 : 1;
        }
        return excludesPreserved(live, healthy.size());
    }

    /** Applies the rule to the number of healthy instances, of which {@code live} have a valid lease. */
    public static boolean excludesPreserved(int live, int healthy) {
        return live < healthy && live * MAX_LOAD_FACTOR >= healthy;
    }

    /**
     * Returns the number of instances that count toward the minimum of a preferred zone. Expired ones count only if no other zone has a
     * live instance, because they may be dead and must not keep calls away from it.
     *
     * @param live the healthy instances in the zone that have a valid lease
     * @param healthy the same, plus those that self-preservation retains
     */
    public static long countInZone(long live, long healthy, boolean liveElsewhere) {
        return liveElsewhere ? live : healthy;
    }
}
