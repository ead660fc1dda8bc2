package io.serviceregistry.internal;

import java.util.List;
import java.util.function.Predicate;

/**
 * Decides whether the expired instances that self-preservation retains receive traffic. They may be dead, so they do only if no live
 * instance matches the same query. The node, the client and the CLI all use this rule.
 */
public final class TrafficRule {
    private TrafficRule() {}

    /**
     * Returns the instances that receive traffic, in the given order.
     *
     * @param candidates the live and the retained instances of one service in one cluster that match the caller's query
     * @param preserved returns true for a retained instance
     */
    public static <T> List<T> select(List<T> candidates, Predicate<? super T> preserved) {
        return excludesPreserved(candidates, preserved)
                ? candidates.stream().filter(preserved.negate()).toList()
                : candidates;
    }

    /** Returns true if there are retained instances and {@link #select} omits them. */
    public static <T> boolean excludesPreserved(List<T> candidates, Predicate<? super T> preserved) {
        return candidates.stream().anyMatch(preserved) && !candidates.stream().allMatch(preserved);
    }
}
